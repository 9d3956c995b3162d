// SPDX-License-Identifier: Apache-2.0
/// \file Queries that can be answered. Connections take turns, so that a client with many slow
/// queries delays another one by at most one of them. Pure.
#pragma once

#include "actors/messages/messages.hpp"

#include <list>
#include <map>

namespace atomix::actors {

class query_turns {
 public:
  void add(query_order&& query);
  /// Removes and returns the oldest query of the connection whose turn it is. The query stays in
  /// its list node, because moving it is a measurable part of a read.
  /// Requires: not `empty()`. Ensures: the list has one element.
  [[nodiscard]] std::list<query_order> take();
  void forget(net::connection_id connection);
  void clear() {
    lines_.clear();
    size_ = 0;
  }

  [[nodiscard]] bool empty() const { return lines_.empty(); }
  [[nodiscard]] std::size_t size() const { return size_; }

 private:
  std::map<net::connection_id, std::list<query_order>> lines_;  // no list is empty
  net::connection_id served_;  // the connection that was served last
  std::size_t size_ = 0;       // the number of queries in all lists
};

}  // namespace atomix::actors
