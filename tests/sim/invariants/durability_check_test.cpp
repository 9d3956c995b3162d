// SPDX-License-Identifier: Apache-2.0
// What nodes have promised, in memory and on their media.
#include "sim/service/invariants/durability_check.hpp"

#include "raft/storage/log.hpp"

#include <string>

#include "tests/sim/disk/small_log.hpp"
#include "tests/sim/findings_fixture.hpp"

namespace atomix::sim::durability_check_test {
namespace {

struct durability_check_test : findings_fixture {
  promises given{found};
  durability_check audit{found, given};
  disk one{prng{1}};
  disk two{prng{2}};
  disk three{prng{3}};
  raft::configuration members;

  void SetUp() override {
    members.voters = {ada, bob, eve};
    const auto add = [&](node_id id, const char* name, const disk& media) {
      given.add_node(id, name);
      audit.add_node(id, name, media);
    };
    add(ada, "ada", one);
    add(bob, "bob", two);
    add(eve, "eve", three);
  }

  /// Appends to the log on `d`, and lets it become durable, or not.
  static void write(disk& d, const raft::save_batch& batch, bool durable) {
    raft::opened_log opened;
    auto log = raft::log::open(d, options_of_log(), opened);
    ASSERT_TRUE(log.ok()) << log.status();
    d.complete_syncs();
    ASSERT_TRUE((*log)->append({batch}).ok());
    if (durable) d.complete_syncs();
  }

  static raft::save_batch batch_of(std::uint64_t term, node_id vote, raft::entry e) {
    raft::save_batch batch;
    batch.state_changed = true;
    batch.state = {term_t{term}, vote};
    batch.entries.push_back(std::move(e));
    return batch;
  }
};

TEST_F(durability_check_test, a_node_that_never_started_has_promised_nothing) {
  audit.check({}, members);
  audit.check_contents({}, members);
  EXPECT_EQ(first(), "");
}

TEST_F(durability_check_test, synced_votes_and_entries_pass) {
  write(one, batch_of(2, bob, entry(2, 1, "x")), true);
  write(two, batch_of(2, bob, entry(2, 1, "x")), true);
  given.voted(ada, bob, term_t{2});
  given.acknowledged(ada, term_t{2}, {term_t{2}, index_t{1}});
  audit.check({term_t{2}, index_t{1}}, members);
  audit.check_contents({{entry(2, 1, "x"), 0}}, members);
  EXPECT_EQ(first(), "");
}

TEST_F(durability_check_test, a_vote_that_was_never_synced) {
  write(one, batch_of(2, bob, entry(2, 1, "x")), false);
  audit.look_at(ada);
  EXPECT_EQ(first(), "");
  given.voted(ada, bob, term_t{2});
  audit.look_at(ada);
  EXPECT_EQ(first(), "votes and acknowledgements are durable");
}

TEST_F(durability_check_test, an_acknowledged_entry_that_was_never_synced) {
  write(one, batch_of(2, bob, entry(2, 1, "x")), true);
  given.acknowledged(ada, term_t{2}, {term_t{2}, index_t{2}});
  audit.look_at(ada);
  EXPECT_EQ(first(), "votes and acknowledgements are durable");
}

TEST_F(durability_check_test, a_later_term_may_replace_what_was_acknowledged) {
  write(one, batch_of(3, node_id{}, entry(3, 1, "y")), true);
  given.voted(ada, bob, term_t{2});
  given.acknowledged(ada, term_t{2}, {term_t{2}, index_t{1}});
  audit.look_at(ada);
  EXPECT_EQ(first(), "");
}

TEST_F(durability_check_test, a_committed_entry_on_a_minority) {
  write(one, batch_of(2, bob, entry(2, 1, "x")), true);
  audit.check({term_t{2}, index_t{1}}, members);
  EXPECT_EQ(first(), "committed entries are durable");
}

TEST_F(durability_check_test, a_committed_entry_with_other_bytes) {
  write(one, batch_of(2, bob, entry(2, 1, "x")), true);
  write(two, batch_of(2, bob, entry(2, 1, "z")), true);
  audit.check({term_t{2}, index_t{1}}, members);
  EXPECT_EQ(first(), "");
  audit.check_contents({{entry(2, 1, "x"), 0}}, members);
  EXPECT_EQ(first(), "committed entries are durable");
}

/// A core of ada that has recovered this.
raft::core core_of(raft::hard_state state, std::vector<raft::entry> entries) {
  raft::options options;
  options.self = ada;
  options.initial.voters = {ada, bob, eve};
  raft::recovered_state recovered;
  recovered.state = state;
  recovered.entries = std::move(entries);
  return raft::core{options, std::move(recovered)};
}

TEST_F(durability_check_test, a_start_that_knows_all_promises) {
  given.voted(ada, bob, term_t{2});
  given.acknowledged(ada, term_t{2}, {term_t{2}, index_t{1}});
  const auto core = core_of({term_t{2}, bob}, {entry(2, 1, "x")});
  given.stepped(core, core.view());
  EXPECT_EQ(first(), "");
}

TEST_F(durability_check_test, a_start_that_has_forgotten_a_vote) {
  given.voted(ada, bob, term_t{2});
  const auto core = core_of({term_t{2}, eve}, {});
  given.stepped(core, core.view());
  EXPECT_EQ(first(), "votes and acknowledgements survive restarts");
}

TEST_F(durability_check_test, a_start_that_has_forgotten_an_entry) {
  given.acknowledged(ada, term_t{2}, {term_t{2}, index_t{2}});
  const auto core = core_of({term_t{2}, bob}, {entry(2, 1, "x")});
  given.stepped(core, core.view());
  EXPECT_EQ(first(), "votes and acknowledgements survive restarts");
}

TEST_F(durability_check_test, a_vote_that_arrives_after_it_was_forgotten) {
  const auto core = core_of({term_t{1}, node_id{}}, {});
  given.stepped(core, core.view());
  given.voted(ada, bob, term_t{2});
  EXPECT_EQ(first(), "votes and acknowledgements survive restarts");
}

}  // namespace
}  // namespace atomix::sim::durability_check_test
