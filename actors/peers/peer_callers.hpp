// SPDX-License-Identifier: Apache-2.0
/// \file The nodes that have dialled this member and were accepted, by connection.
#pragma once

#include "actors/base/refusal.hpp"
#include "actors/messages/messages.hpp"

#include <map>
#include <optional>
#include <vector>

namespace atomix::actors {

struct peer_caller {
  peer_hello hello;
  bool knows_us = false;   ///< it has dialled this member, not a predecessor at the same address
  bool is_member = false;  ///< a list of members named it when it sent the hello
};

/// What to do, in this order, if a new caller and an accepted one cannot both stay.
struct caller_conflict {
  absl::Status why;
  net::connection_id ask = {};              ///< ask this accepted caller to repeat its hello
  net::connection_id evict = {};            ///< refuse this accepted caller
  std::optional<refusal_kind> refuse = {};  ///< refuse the new caller
};

class peer_callers {
 public:
  /// Compares a hello with those of the accepted callers. Without a conflict, all fields are empty.
  [[nodiscard]] caller_conflict resolve(const peer_hello& hello, const roster& roster);
  /// Accepts a caller, or updates one that has repeated its hello.
  void accept(net::connection_id connection, peer_caller caller);
  /// Removes the caller and returns its id. Requires: it was accepted.
  node_id remove(net::connection_id connection);

  /// Returns null if no caller was accepted on this connection.
  [[nodiscard]] const peer_caller* find(net::connection_id connection) const;
  [[nodiscard]] bool is_connected(node_id peer) const;
  [[nodiscard]] std::vector<net::connection_id> connections() const;

 private:
  struct entry {
    peer_caller caller;
    bool is_asked = false;  // it was asked to repeat its hello, because a possible copy has called
    unsigned answers = 0;
  };

  std::map<net::connection_id, entry> accepted_;
};

}  // namespace atomix::actors
