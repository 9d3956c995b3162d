// SPDX-License-Identifier: Apache-2.0
// Tasks by the time of day in a cluster: through an outage, and through a rolling upgrade.
#include "actors/rules/features.hpp"
#include "sim/world/engine/time_of_day.hpp"

#include "resources/tasks/tasks.hpp"

#include <chrono>
#include <memory>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::timetable_test {
namespace {

using time_point = std::chrono::system_clock::time_point;
using std::chrono::seconds;

class timetable_drill : public drill {
 protected:
  [[nodiscard]] time_point time_of_day() const {
    return time_point{std::chrono::milliseconds{time_of_day_ms_at(context().world.now())}};
  }
  [[nodiscard]] task_worker work(const tasks<>& list) {
    return list.work([this](const auto&) {
      ++runs_;
      return absl::OkStatus();
    });
  }
  void upgrade(extra_server& server) const {
    server.end(ending::killed);
    server.install(resources::builtin_machines(), {});
    server.start_or_report();
    context().wait(2 * second);
  }

  int runs_ = 0;
};

TEST_P(timetable_drill, an_outage_postpones_no_task_and_its_missed_runs_become_one) {
  ASSERT_TRUE(found(3));
  const tasks<> before{connect(), "jobs"};
  ASSERT_TRUE(succeeds(before.submit("once", {.at = time_of_day() + seconds{30}})));
  ASSERT_TRUE(
      succeeds(before.submit("often", {.at = time_of_day() + seconds{5}, .every = seconds{20}})));
  for (std::size_t i = 0; i < 3; ++i)
    member(i).end(ending::killed);
  context().wait(50 * second);
  for (std::size_t i = 0; i < 3; ++i)
    member(i).start_or_report();
  ASSERT_TRUE(await_leader());
  const task_worker worker = work({connect(), "jobs"});
  context().wait(2 * second);
  EXPECT_EQ(runs_, 2);
  EXPECT_TRUE(wait_until([this] { return runs_ == 3; })) << "the run at 65 s";
}

TEST_P(timetable_drill, a_client_with_a_fast_clock_starts_no_task_early) {
  ASSERT_TRUE(found(1));
  actors::session_options fast;
  fast.time_of_day = [] {
    return time_point{std::chrono::years{100}};
  };
  const tasks<> list{connect(fast), "jobs"};
  // A repeating task turns version 2 on.
  ASSERT_TRUE(
      succeeds(list.submit("later", {.at = time_of_day() + seconds{600}, .every = seconds{60}})));
  const task_worker worker = work(list);
  ASSERT_TRUE(succeeds(list.submit("soon", {.at = time_of_day() + seconds{10}})));
  context().wait(5 * second);
  EXPECT_EQ(runs_, 0);
  context().wait(7 * second);
  EXPECT_EQ(runs_, 1);
}

TEST_P(timetable_drill, an_idle_leader_writes_only_when_a_task_is_due) {
  ASSERT_TRUE(found(1));
  const auto session = connect();
  const tasks<> list{session, "jobs"};
  constexpr auto ever = std::chrono::milliseconds::max();
  ASSERT_TRUE(succeeds(list.submit("soon", {.at = time_of_day() + seconds{10}})));
  ASSERT_TRUE(succeeds(list.submit("never", {.at = time_point::max()})));
  ASSERT_TRUE(succeeds(list.submit("never", {.delay = ever, .every = ever})));
  session->close({});
  context().wait(2 * second);
  const index_t idle = leader().view().applied;
  context().wait(7 * second);
  EXPECT_EQ(leader().view().applied, idle);
  context().wait(10 * second);
  EXPECT_EQ(leader().view().applied, idle.next());
}

TEST_P(timetable_drill, at_is_a_delay_until_version_2_is_on) {
  ASSERT_TRUE(found(3, [](actors::replica_setup& setup) {
    setup.withheld = {actors::feature_of_version("tasks", 2)};
  }));
  actors::session_options with_clock;
  with_clock.time_of_day = [] {
    return time_point{};
  };
  const tasks<> list{connect(with_clock), "jobs"};
  const task_worker worker = work(list);
  const task_options soon{.at = time_point{seconds{1}}};
  upgrade(member(1));
  upgrade(leader());
  ASSERT_TRUE(await_leader());
  EXPECT_TRUE(value_of(list.submit_or_find("a delay", soon)).at_became_delay);
  EXPECT_EQ(runs_, 0);
  EXPECT_TRUE(wait_until([this] { return runs_ == 1; }));
  EXPECT_TRUE(fails(list.submit("refused", {.every = seconds{1}}), kInvalidArgument, ""));
  for (std::size_t i = 0; i < 3; ++i)
    if (!member(i).setup().withheld.empty()) upgrade(member(i));
  ASSERT_TRUE(await_leader());
  ASSERT_TRUE(succeeds(list.run("turns it on", {.every = seconds{60}})));
  EXPECT_FALSE(value_of(list.submit_or_find("a time", soon)).at_became_delay);
  EXPECT_TRUE(wait_until([this] { return runs_ == 3; }));
  EXPECT_TRUE(is_healthy());
}

INSTANTIATE_TEST_SUITE_P(seeds, timetable_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::timetable_test
