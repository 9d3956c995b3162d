// SPDX-License-Identifier: Apache-2.0
// The applier alone: what it sends the gateway for the entries that it applies.
#include "actors/applier/applier.hpp"

#include "sim/world/disk/disk.hpp"
#include "sim/world/engine/process.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tests/actors/applier/log_builder.hpp"
#include "tests/actors/hearing_node.hpp"

namespace atomix::actors {
namespace {

caf::behavior hearing_gateway(caf::event_based_actor*, words* heard) {
  return {
      [=](const applied_output& out) {
        for (const auto& e : out.events)
          heard->push_back(absl::StrCat("event ", e.event.number));
        for (const session_id full : out.overflowed)
          heard->push_back(absl::StrCat("session ", full.value(), " is full"));
        for (const session_id late : out.awaited)
          heard->push_back(absl::StrCat("session ", late.value(), " is asked to acknowledge"));
      },
      [=](const query_answers& in) {
        for (const auto& a : in.answers)
          heard->push_back(absl::StrCat("answer ", a.id));
      },
  };
}

caf::behavior hearing_keeper(caf::event_based_actor*, std::shared_ptr<encoded_snapshot>* saved) {
  return {[=](const state_encoded& in) { *saved = in.state; }};
}

class scripted_disk final : public disk_worker {
 public:
  void run(disk_lane, std::function<void()> work, std::function<void()> done) override {
    work();
    if (is_slow) return late.push_back(std::move(done));
    done();
  }
  bool is_slow = false;
  std::vector<std::function<void()>> late;
};

/// One session, which listens to one counter and may have two events that it has not acknowledged.
struct applier_test : testing::Test, log_builder {
  using entries = std::vector<raft::entry>;

  words heard;
  words node_heard;
  sim::world at{1};
  sim::process life{at, "n1", sim::local_clock{}};
  applier_actor subject;
  scripted_disk disk;
  std::shared_ptr<encoded_snapshot> saved;

  applier_test() {
    begin(nullptr);
    commit({opening()});
    commit({command(resources::counter::proto::Listen{})});
    run();
  }
  ~applier_test() override {
    life.kill();
    subject = nullptr;
  }

  /// Starts a new applier from the snapshot.
  void begin(std::shared_ptr<decoded_snapshot> from) {
    resources::session_limits limits;
    limits.events_max = 2;
    world outside;
    outside.disk = &disk;
    subject = life.system().spawn(
        applier,
        outside,
        applier_parts{node_id{1}, resources::builtin_machines(), limits, std::move(from)});
    replica_refs others;
    others.gateway = caf::actor_cast<gateway_actor>(life.system().spawn(hearing_gateway, &heard));
    others.node = life.system().spawn(hearing_node, &node_heard);
    others.snapshots =
        caf::actor_cast<snapshots_actor>(life.system().spawn(hearing_keeper, &saved));
    caf::anon_send(subject, std::move(others));
    caf::anon_send(subject, leadership{term_t{1}, node_id{1}});
  }

  void commit(entries all) { caf::anon_send(subject, committed_entries{std::move(all)}); }
  void run() { at.run_until(at.now() + 1 * sim::millisecond); }
};

// Clients acknowledge many events together. One that was never asked lost its session.
TEST_F(applier_test, asks_a_session_to_acknowledge_before_it_has_too_many_events) {
  commit({addition()});
  commit({addition()});
  run();
  EXPECT_EQ(heard, (words{"event 1", "event 2", "session 1 is asked to acknowledge"}));
}

TEST_F(applier_test, reports_a_session_that_does_not_acknowledge_its_events) {
  commit({addition(), addition()});
  run();
  heard.clear();
  commit({addition()});
  run();
  EXPECT_EQ(heard, (words{"event 3", "session 1 is full", "session 1 is asked to acknowledge"}));
}

TEST_F(applier_test, takes_what_several_sessions_have_seen_from_one_entry) {
  commit({addition()});
  log::Entry e;
  e.mutable_keep_alives()->add_sessions()->set_session(session.value());
  e.mutable_keep_alives()->mutable_sessions(0)->set_events_seen(1);
  e.mutable_keep_alives()->add_sessions()->set_session(99);
  commit({entry_of(e)});
  commit({addition(), addition()});
  run();
  EXPECT_EQ(heard, (words{"event 1", "event 2", "event 3", "session 1 is asked to acknowledge"}));
}

// A new leader has a backlog, which contains the acknowledgements of healthy sessions.
TEST_F(applier_test, reports_no_full_session_while_it_has_a_backlog) {
  commit({addition()});
  run();
  commit({addition(), addition()});
  commit({acknowledgement(3)});  // comes while that run is under way
  run();
  EXPECT_EQ(heard, (words{"event 1", "event 2", "event 3", "session 1 is asked to acknowledge"}));
}

TEST_F(applier_test, continues_from_a_snapshot_as_if_it_had_applied_the_log) {
  commit({addition()});
  commit({addition()});
  caf::anon_send(subject, encode_state{});
  run();
  EXPECT_EQ(saved, nullptr) << "not all members can read snapshots, as far as it knows";
  commit({snapshots_on()});
  run();
  ASSERT_NE(saved, nullptr);
  sim::disk media{prng{1}};
  ASSERT_TRUE(media.make_directory("d").ok());
  snapshot_writing writing{media, "d", *saved, true};
  ASSERT_TRUE(*writing.write_next());
  auto loaded = load_state(media, "d/0000000000000005.snapshot", resources::builtin_machines());
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  begin(*std::move(loaded));
  query_orders sum{index_t{1}, {}};
  auto& asked = sum.queries.emplace_back();
  asked.name = "n";
  asked.type = "counter";
  caf::anon_send(subject, std::move(sum));
  commit({acknowledgement(2), addition()});
  run();
  EXPECT_EQ(
      heard,
      (words{"event 1", "event 2", "session 1 is asked to acknowledge", "answer 0", "event 3"}));
}

TEST_F(applier_test, applies_commands_during_a_snapshot_and_keeps_them_out_of_it) {
  commit({snapshots_on()});
  for (int i = 0; i < 1000; ++i)
    commit({addition(std::to_string(i))});
  run();
  const auto contents = [&] {
    std::multiset<std::string> parts;
    for (const auto& pieces : saved->parts)
      parts.insert(absl::StrJoin(pieces, ""));
    return parts;
  };
  caf::anon_send(subject, encode_state{});
  run();
  ASSERT_NE(saved, nullptr);
  const auto undisturbed = contents();
  saved = nullptr;
  disk.is_slow = true;
  caf::anon_send(subject, encode_state{});
  commit({addition("999"), addition("new"), addition()});
  run();
  EXPECT_EQ(heard, words{"event 1"});
  EXPECT_EQ(saved, nullptr);
  disk.is_slow = false;
  for (const auto& done : std::exchange(disk.late, {}))
    done();
  run();
  ASSERT_NE(saved, nullptr);
  EXPECT_EQ(contents(), undisturbed);
}

TEST_F(applier_test, tells_the_leader_of_sessions_that_only_new_leaders_keep_alive) {
  const auto pass = [&](std::uint64_t time, raft::entry_kind kind) {
    raft::entry e = entry_of({});
    e.kind = kind;
    e.time = log_time{time};
    commit({e});
    run();
  };
  pass(5'000, raft::entry_kind::term_start);
  pass(9'000, raft::entry_kind::term_start);
  pass(14'999, raft::entry_kind::time);
  EXPECT_EQ(node_heard, words{});
  pass(15'000, raft::entry_kind::time);
  EXPECT_EQ(node_heard, words{"session 1 is overdue"});
  caf::anon_send(subject, leadership{term_t{2}, node_id{2}});
  pass(15'001, raft::entry_kind::term_start);
  EXPECT_EQ(node_heard, words{"session 1 is overdue"}) << "its own node does not lead any more";
}

TEST_F(applier_test, queries_that_wait_start_over_under_another_leader) {
  const auto ask = [&](std::uint64_t id, index_t at_least) {
    query_orders orders{at_least, {}};
    orders.queries.emplace_back().id = id;
    caf::anon_send(subject, std::move(orders));
  };
  ask(1, index_t{3});
  commit({addition()});
  run();
  EXPECT_EQ(heard, (words{"event 1", "answer 1"}));
  ask(2, index_t{4});
  caf::anon_send(subject, leadership{term_t{2}, node_id{2}});
  commit({addition()});
  run();
  EXPECT_EQ(heard, (words{"event 1", "answer 1"}));
}

}  // namespace
}  // namespace atomix::actors
