// SPDX-License-Identifier: Apache-2.0
/// \file Three nodes step by step, and what the checks say of them.
#pragma once

#include "sim/service/invariants/quorum_properties.hpp"

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/sim/findings_fixture.hpp"

namespace atomix::sim {

struct quorum_properties_test : findings_fixture {
  quorum_properties quorums{found};
  std::map<node_id, std::unique_ptr<raft::core>> cores;

  void SetUp() override {
    quorums.add_node(ada, "ada");
    quorums.add_node(bob, "bob");
    quorums.add_node(eve, "eve");
  }

  /// Starts with this log.
  void start(node_id id, std::uint64_t term, std::vector<raft::entry> entries) {
    raft::options options;
    options.self = id;
    options.initial.voters = {ada, bob, eve};
    raft::recovered_state recovered;
    recovered.state.term = term_t{term};
    recovered.entries = std::move(entries);
    cores[id] = std::make_unique<raft::core>(options, std::move(recovered));
    quorums.restarted(id);
    step(id, raft::applied{});
  }
  /// What the core really does; `twist` changes what the property is told of it.
  raft::effects step(node_id id, const raft::input& in, index_t committed = {}) {
    raft::effects out = cores.at(id)->step(in);
    quorums.stepped(*cores.at(id), cores.at(id)->view(), in, out, committed);
    return out;
  }
  /// Ada campaigns and wins by bob's vote.
  void elect_ada() {
    while (cores.at(ada)->view().role == raft::role_name::follower)
      step(ada, raft::tick{});
    const term_t next{cores.at(ada)->view().state.term.value() + 1};
    step(ada, raft::received{bob, raft::vote_reply{next, raft::ballot::pre_vote, true}});
    step(ada, raft::received{ada, raft::vote_reply{next, raft::ballot::vote, true}});
    step(ada, raft::received{bob, raft::vote_reply{next, raft::ballot::vote, true}});
    ASSERT_EQ(cores.at(ada)->view().role, raft::role_name::leader);
  }
};

}  // namespace atomix::sim
