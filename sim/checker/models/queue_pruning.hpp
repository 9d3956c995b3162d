// SPDX-License-Identifier: Apache-2.0
/// \file Infers from the dequeues in which order a queue was filled, which prunes most of the
/// search. It uses only values that are enqueued and dequeued once.
#pragma once

#include "sim/checker/models/model.hpp"

#include <cstddef>
#include <map>
#include <vector>

namespace atomix::checker {

class queue_pruning {
 public:
  queue_pruning() = default;
  queue_pruning(const part& p, const value& initial);

  /// A placeholder for items that no dequeue is known to have returned. They cannot be told apart.
  static const value untaken;
  [[nodiscard]] const value& stored(const value& v) const;
  /// Whether the dequeues rule out that this enqueue's value is behind `items`.
  [[nodiscard]] bool refuses(const std::vector<value>& items, const operation& enqueue) const;
  /// Ranks enqueues in the order in which their values are dequeued, and values that never are
  /// last.
  [[nodiscard]] std::size_t rank(const operation& op) const;
  /// Whether a dequeue with a known result returns the item at the front.
  [[nodiscard]] bool promised(const value& front) const;
  /// Whether the state is a dead end: a value that is not enqueued yet would have to leave before
  /// one of `items`, or a dequeue found the queue empty before an item can leave.
  [[nodiscard]] bool refutes(const std::vector<value>& items, const outlook& now) const;

 private:
  struct passage_times {
    std::size_t ins = 0;
    std::size_t outs = 0;
    std::size_t in_call = operation::never;
    std::size_t out_call = operation::never;
    std::size_t out_ret = operation::never;
    [[nodiscard]] bool once() const { return ins == 1 && outs <= 1; }
  };

  using passages = std::vector<const passage_times*>;

  [[nodiscard]] const passage_times* find(const value& v) const;
  [[nodiscard]] bool overtaken(const passages& inside, const outlook& now) const;
  [[nodiscard]] bool never_empty(const passages& inside, bool stays, const outlook& now) const;

  std::vector<std::size_t> lost_dequeues_;  // the calls of dequeues that never returned
  std::map<value, passage_times> passages_;
  passages by_return_;  // the values that are dequeued once
  passages enters_;     // by position in the part: the value that the enqueue adds, or null
  std::vector<std::size_t> empty_until_;  // by position: the return, if it found nothing; else 0
};

}  // namespace atomix::checker
