// SPDX-License-Identifier: Apache-2.0
/// \file Checks a node against the entries that it appends: a leader appends each command that it
/// has accepted, and the configuration in force is the last one in the log (thesis 4.1).
#pragma once

#include "sim/world/engine/violations.hpp"

#include "raft/core/core.hpp"

#include <cstddef>
#include <map>
#include <string>
#include <utility>

namespace atomix::sim {

class appended_entries {
 public:
  explicit appended_entries(findings& f) : findings_(f) {}

  void add_node(node_id id, std::string name) { nodes_[id].name = std::move(name); }
  void restarted(node_id id) { nodes_[id].leads = {}; }
  /// `configured`: the index of the configuration that is in force after the step.
  void stepped(
      const raft::status& now, index_t configured, const raft::input& in, const raft::effects& out);

 private:
  struct node_facts {
    std::string name;
    term_t leads;             // the term in which it leads; none: it does not lead
    std::size_t waiting = 0;  // commands that it has accepted in that term, and not appended
  };

  void check_configuration(const node_facts& node, index_t configured, const raft::entry& e);

  findings& findings_;
  std::map<node_id, node_facts> nodes_;
};

}  // namespace atomix::sim
