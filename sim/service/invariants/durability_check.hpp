// SPDX-License-Identifier: Apache-2.0
/// \file Checks that each disk holds its node's votes and acknowledged entries, and that a majority
/// holds what is committed. The real recovery reads a copy of each disk, without unsynced writes.
#pragma once

#include "sim/service/damage/log_damage.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/invariants/promises.hpp"
#include "sim/world/engine/violations.hpp"

#include "raft/core/entry.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

class durability_check {
 public:
  durability_check(findings& f, const promises& given) : findings_(f), given_(given) {}

  void add_node(node_id id, std::string name, const disk& d) { nodes_[id] = {std::move(name), &d}; }

  /// While a node lacks a file, its disk is not read, and counts as one that has all entries.
  /// That also holds for other ids of the same disk.
  void set_lacks_file(node_id id, bool lacks_file) {
    for (const disk* const media = nodes_[id].media; auto& [other, each] : nodes_)
      if (each.media == media) each.lacks_file = lacks_file;
  }

  /// Checks every node's promises, and that a majority of the disks of `members`, including nodes
  /// that are down, hold the log up to `last`.
  void check(const raft::entry_id& last, const raft::configuration& members);
  /// Checks the promises of one node. Returns false if its disk cannot be recovered.
  bool look_at(node_id id);
  /// Checks that a majority holds each of these entries, byte by byte.
  /// Requires: `log` is all that was committed.
  void check_contents(const std::vector<committed_entry>& log, const raft::configuration& members);

 private:
  struct node {
    std::string name;
    const disk* media = nullptr;
    // The version of the media from which `kept` was read.
    std::optional<std::uint64_t> read_version = {};
    raft::recovered_state kept = {};
    bool lacks_file = false;
  };

  /// Recovers the node's disk into `kept`. If that fails, it adds a finding and returns false.
  /// Reads the media only if they have changed.
  [[nodiscard]] bool recover(node& n);
  void check_majority(
      const std::set<node_id>& holding,
      const raft::configuration& members,
      const raft::entry_id& what,
      const std::string& without);

  findings& findings_;
  const promises& given_;
  std::map<node_id, node> nodes_;
};

}  // namespace atomix::sim
