// SPDX-License-Identifier: Apache-2.0
/// \file What a member knows of itself and of the others at its start.
#pragma once

#include "actors/rules/balancing.hpp"
#include "actors/rules/message_record.hpp"

#include "raft/base/ids.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace atomix::actors {

/// A member by name. Its id is known from its hello, or from the log.
struct known_member {
  node_id id;
  std::string name;
  std::string address;  ///< empty: not known
  bool votes = true;
  member_kind kind = member_kind::active;
  friend bool operator==(const known_member&, const known_member&) = default;
};

/// What a member starts with.
struct membership_setup {
  node_id self;
  std::string name;
  std::string uuid;
  std::string address;
  std::set<std::string> features;               ///< the features that this version has
  std::map<std::string, std::uint64_t> limits;  ///< for a new cluster
  std::string new_cluster;                      ///< the UUID to use for a new cluster
  std::vector<known_member> listed;  ///< the operator's list; has ids in a log of format 1
  bool joins = false;
  bool may_found = true;        ///< whether it founds a new cluster without `atomix init`
  bool has_init_order = false;  ///< `atomix init` has told this process to found one
  index_t begins_behind;        ///< from that order: see `configuration::founded_at`
  std::string replaces;
  /// The addresses recorded in the log, which may belong to the cluster that this one is a copy of.
  std::set<std::string> former_addresses;
  std::uint64_t election_timeout_ms = 0;
  member_kind kind = member_kind::active;  ///< the kind that it asks for as a new member
  balance_goal balance;
  std::uint64_t replace_after_ms = 0;
  bool is_in_memory = false;
  index_t reserve_at;  ///< see `note::reserve`
  /// The UUID of the only cluster that it may join while its log names none. Empty: any.
  std::string own_cluster;
  message_record messages = {};
};

}  // namespace atomix::actors
