// SPDX-License-Identifier: Apache-2.0
/// \file The hello that members send when they connect, and again whenever it changes.
#pragma once

#include "actors/rules/balancing.hpp"
#include "actors/rules/features.hpp"

#include "raft/base/ids.hpp"
#include "raft/base/shared_bytes.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace atomix::wire {
class PeerHello;  // NOLINT(readability-identifier-naming)
}  // namespace atomix::wire

namespace atomix::actors {

/// The part of a hello that a node sends while it does not know itself to be a member.
struct newcomer {
  /// The servers with which it is to form a cluster, itself included.
  std::set<std::string> expected;
  /// UUIDs of itself and of the newcomers that greeted it.
  std::map<std::string, std::string> seen;
  bool joins = false;    ///< it wants to join an existing cluster
  std::string replaces;  ///< the member that it replaces; empty: the one of its own name
  bool is_blank = true;  ///< its log is empty
  /// The nodes that have dialled it.
  std::set<node_id> reached_by = {};
  std::string log_of = {};                 ///< UUID of the cluster whose entries it holds
  member_kind kind = member_kind::active;  ///< the kind that it asks for
  index_t reserve_at = {};                 ///< see `note::reserve`
  friend bool operator==(const newcomer&, const newcomer&) = default;
};

struct peer_hello {
  node_id id;
  std::string name;
  std::string uuid;         ///< of its data directory
  std::string cluster;      ///< its cluster's UUID; empty: it has no cluster, or a log of format 1
  bool is_certain = false;  ///< `cluster` is final, as far as the sender knows
  std::string address;
  std::set<std::string> features;
  index_t configured;  ///< the entry with the newest configuration in its log
  std::optional<newcomer> is_new;
  shared_bytes founding;     ///< the first configuration, as long as it is the only one
  std::string program = {};  ///< its version
  bool is_stopping = false;
  balance_goal balance = {};
  bool is_in_memory = false;
  term_t configured_term = {};  ///< none: a snapshot covers that entry
  friend bool operator==(const peer_hello&, const peer_hello&) = default;
};

/// Fills in all fields of `hello` except the recipient and the cluster's name.
void write(const peer_hello& g, wire::PeerHello& hello);
[[nodiscard]] peer_hello read_peer_hello(const wire::PeerHello& hello);

}  // namespace atomix::actors
