// SPDX-License-Identifier: Apache-2.0
// The classes that the applier connects, without actors.
#include "actors/applier/applier_phase.hpp"
#include "actors/applier/applier_view.hpp"
#include "actors/applier/slice_hashing.hpp"
#include "actors/applier/snapshot_capture.hpp"
#include "actors/applier/waiting_queries.hpp"

#include "resources/barrier/machine.hpp"
#include "resources/election/machine.hpp"
#include "resources/group/machine.hpp"
#include "resources/lock/machine.hpp"

#include <gtest/gtest.h>

#include "tests/actors/applier/log_builder.hpp"

namespace atomix::actors {
namespace {

using numbers = std::vector<std::uint64_t>;

TEST(applier_phases, a_pause_returns_to_the_phase_that_it_interrupted) {
  applier_phase phase;
  phase.begin_run();
  phase.begin_encoding();
  EXPECT_FALSE(phase.has_sessions());
  phase.end_encoding();
  EXPECT_TRUE(phase.is_applying());
  phase.end_run();
  phase.begin_encoding();
  phase.end_encoding();
  EXPECT_EQ(phase.begin_loading(), nullptr);
  EXPECT_TRUE(phase.is_idle());
}

TEST(resource_tables, a_deleted_resource_sees_no_later_entry_and_leaves_no_deadline_or_hash) {
  resource_table table;
  for (const resource_number number : {1U, 2U, 3U})
    table.add(number, resources::make_machine_host("counter"));
  table.update(2, log_time{20}, 7);
  table.update(3, log_time{21}, 8);
  const std::uint64_t hash = table.hash();
  table.update(1, log_time{15}, 9);
  EXPECT_NE(table.hash(), hash);
  table.add_task(1, {resources::task_kind::deleted, index_t{1}, {}, 0, {}});
  table.wake(log_time{20});
  numbers entries_seen;
  table.dispatch(
      {{index_t{1}, log_time{10}}, {index_t{2}, log_time{20}}},
      [&](resource_number, const auto& work) { entries_seen.push_back(work.clock->size()); });
  EXPECT_EQ(entries_seen, (numbers{1, 2})) << "the third one is not due";
  EXPECT_EQ(table.end_run(), numbers{1});
  EXPECT_EQ(table.next_deadline(), log_time{20});
  EXPECT_EQ(table.hash(), hash);
}

struct applied_log : testing::Test, log_builder {
  applied_log() { apply({opening(), snapshots_on()}); }

  void plan(std::vector<raft::entry> entries) {
    state.add(std::move(entries));
    state.plan_run();
  }
  /// The resources answer in reverse order.
  applied_output finish() {
    std::vector<resource_results> all;
    state.dispatch([&](resource_number number, const resources::batch& work) {
      all.insert(all.begin(), {number, state.table().slots().at(number).host->run(work)});
    });
    for (resource_results& one : all)
      state.add_results(std::move(one));
    return state.finish_run({node_id{1}, true}).output;
  }
  applied_output apply(std::vector<raft::entry> entries) {
    plan(std::move(entries));
    return finish();
  }

  log_applier state{resources::builtin_machines()};
};

TEST_F(applied_log, a_run_has_few_commands_of_a_kind_whose_cost_is_unknown) {
  plan({addition("a"), addition("a"), addition("a"), addition("a"), addition("a")});
  EXPECT_TRUE(state.run_may_be_slow());
  EXPECT_EQ(finish().replies.size(), 2U);
  state.plan_run();
  EXPECT_FALSE(state.run_may_be_slow());
  EXPECT_EQ(finish().replies.size(), 3U);
}

TEST_F(applied_log, the_applied_bytes_are_those_of_the_applied_index) {
  const std::uint64_t before = state.bytes_applied();
  plan({addition("a")});
  EXPECT_EQ(state.bytes_applied(), before);
  EXPECT_GT(finish().bytes_applied, before);
}

TEST_F(applied_log, replies_of_several_resources_are_joined_in_log_order) {
  apply({addition("a")});  // now the others fit into one run
  numbers sequences;
  for (const session_reply& r : apply({addition("a"), addition("b"), addition("a")}).replies)
    sequences.push_back(r.reply.sequence);
  EXPECT_EQ(sequences, (numbers{2, 3, 4}));
}

TEST_F(applied_log, a_command_does_not_find_a_temporary_resource_that_a_timer_has_emptied) {
  namespace barrier = resources::barrier;
  barrier::proto::Wait wait;
  wait.set_wait_ms(1);
  wait.set_temporary(true);
  apply({command<barrier::machine>(wait, "b")});
  ASSERT_TRUE(state.directory().find("b"));
  // The wait ends at the first entry. After that the name is free for a counter.
  ASSERT_TRUE(apply({acknowledgement(0), addition("b")}).replies.empty());
  state.plan_run();
  EXPECT_EQ(finish().replies.at(0).reply.code, absl::StatusCode::kOk);
}

TEST_F(applied_log, a_quiet_round_is_answered_after_keep_alives_but_not_after_a_change) {
  apply({addition()});
  const index_t index = state.applied();
  const auto hashes = [&] {
    return hash_quiet_slice(state, index, {1, {0, "", 1'000}}).value_or(hashed_slice{}).hashes;
  };
  const state_hashes first = hashes();
  ASSERT_EQ(first.all.size(), 1U);
  apply({acknowledgement(0)});
  EXPECT_EQ(hashes().index, index);
  EXPECT_EQ(hashes().all, first.all);
  apply({addition()});
  EXPECT_FALSE(hashes().quiet);
}

TEST_F(applied_log, the_view_lists_holders_and_members_by_age) {
  resources::group::proto::Join join;
  for (const char* member : {"old", "new"}) {
    join.set_member(member);
    join.set_handle(join.handle() + 1);
    apply({command<resources::group::machine>(join, "g")});
  }
  apply(
      {command<resources::lock::machine>(resources::lock::proto::Acquire{}, "l"),
       command<resources::election::machine>(resources::election::proto::Run{}, "e"),
       addition()});
  std::string shown;
  const auto holders = view_of(state, {.with_holders = true}).holders;
  for (const resource_holder& h : holders)
    absl::StrAppend(&shown, h.type, " ", h.name, ": ", h.holder, " ", h.token, " ", h.count, "; ");
  ASSERT_EQ(shown, "group g: old 3 2; lock l: session 1 5 0; election e: session 1 6 1; ");
  EXPECT_EQ(holders.front().members, (std::vector<std::string>{"old", "new"}));
}

TEST_F(applied_log, the_view_has_a_summary_of_each_resource_without_a_holder) {
  apply({command<resources::lock::machine>(resources::lock::proto::Acquire{}, "l"), addition("a")});
  EXPECT_TRUE(view_of(state, {}).summaries.empty());
  const auto summaries = view_of(state, {.with_holders = true}).summaries;
  ASSERT_EQ(summaries.size(), 1U);
  EXPECT_EQ(summaries[0].type + " " + summaries[0].name, "counter a");
  ASSERT_EQ(summaries[0].figures.size(), 1U);
  EXPECT_EQ(summaries[0].figures[0].name, "listeners");
}

TEST_F(applied_log, queries_wait_for_the_read_index_and_for_the_commands_of_their_session) {
  waiting_queries queries;
  const auto ask = [&](std::uint64_t id, std::uint64_t read_index, std::uint64_t after_sequence) {
    const net::connection_id from{id};
    queries.add(
        {index_t{read_index}, {{from, id, session, after_sequence, {}, {}, {}, {}, {}, {}}}});
  };
  const auto answered = [&] {
    numbers ids;
    query_turns ready;
    EXPECT_TRUE(queries.release(state, ready).awaited.empty());
    while (!ready.empty())
      ids.push_back(ready.take().front().id);
    return ids;
  };
  ask(1, 2, 0);
  ask(2, 3, 0);
  ask(3, 2, 2);
  ask(4, 3, 0);
  EXPECT_EQ(answered(), numbers{1});
  queries.forget(net::connection_id{4});
  apply({addition()});
  EXPECT_EQ(answered(), numbers{2});
  apply({addition()});
  EXPECT_EQ(answered(), numbers{3});
}

TEST(ready_queries, connections_take_turns) {
  query_turns turns;
  const auto ask = [&turns](std::uint64_t connection, const numbers& ids) {
    for (const std::uint64_t id : ids)
      turns.add({net::connection_id{connection}, id, {}, 0, {}, {}, {}, {}, {}, {}});
  };
  ask(2, {20, 21, 22});
  ask(3, {30, 31});
  numbers taken{turns.take().front().id};
  ask(1, {10});
  ask(4, {40});
  turns.forget(net::connection_id{4});
  while (!turns.empty())
    taken.push_back(turns.take().front().id);
  EXPECT_EQ(taken, (numbers{20, 30, 10, 21, 31, 22}));
}

TEST_F(applied_log, a_capture_waits_for_its_index_and_saves_a_resource_before_it_changes) {
  snapshot_capture capture{512};  // one resource in each slice
  capture.request(index_t{4});
  EXPECT_FALSE(capture.between_runs(state).wants_slice);
  apply({addition("a"), addition("b")});
  const std::string before = *state.table().slots().at(2).host->save();
  capture_step step = capture.between_runs(state);
  plan({addition("b"), addition("new")});
  EXPECT_FALSE(capture.before_run(state).encode);
  finish();
  while (step.wants_slice) {
    capture.allow_slice();
    step = capture.between_runs(state);
  }
  ASSERT_NE(step.result, nullptr);
  EXPECT_EQ(step.result->start.id.index, index_t{4});
  ASSERT_EQ(step.result->parts.size(), 6U) << "a label and a state for the tables, a and b";
  EXPECT_EQ(step.result->parts.back().front(), before);
}

}  // namespace
}  // namespace atomix::actors
