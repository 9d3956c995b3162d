// SPDX-License-Identifier: Apache-2.0
// The scheduler under faults. Its claims read its log, so they also work on real processes.
#include "scheduler.hpp"

#include <atomix/counter.hpp>
#include <atomix/testing.hpp>
#include <gtest/gtest.h>

#include <cstdio>
#include <iostream>
#include <map>

namespace scheduler {
namespace {

namespace testing = atomix::testing;

auto each_job_is_one_task() {
  return [tasks = std::map<long, long>{}](const testing::log_line& line) mutable {
    long job = 0;
    long task = 0;
    if (std::sscanf(line.text.c_str(), "did job %ld as task %ld", &job, &task) != 2) return true;
    return tasks.try_emplace(job, task).first->second == task;
  };
}

auto epochs_follow_jobs() {
  return [epochs = std::map<long, long>{}](const testing::log_line& line) mutable {
    long job = 0;
    long epoch = 0;
    if (std::sscanf(line.text.c_str(), "planned job %ld in epoch %ld", &job, &epoch) != 2)
      return true;
    const auto [here, is_new] = epochs.emplace(job, epoch);
    return is_new && (here == epochs.begin() || std::prev(here)->second <= epoch);
  };
}

auto totals_never_shrink() {
  return [totals = std::map<std::string, long>{}](const testing::log_line& line) mutable {
    long& reported = totals[line.process];
    long found = reported;
    if (std::sscanf(line.text.c_str(), "did job %*d as task %*d, total %ld", &reported) == 1)
      return true;
    return std::sscanf(line.text.c_str(), "starts with total %ld", &found) != 1
           || found >= reported;
  };
}

atomix::task<absl::Status> planning_goes_on(testing::client& c) {
  const auto next_job = c.get<atomix::counter>("next job");
  const auto before = co_await next_job.get();
  (co_await c.after(std::chrono::seconds{1})).IgnoreError();
  const auto after = co_await next_job.get();
  const bool has_grown = before.ok() && after.ok() && *after > *before;
  co_return has_grown ? absl::OkStatus() : absl::UnavailableError("no job is planned");
}

testing::experiment_maker scheduling(bug planted) {
  return [planted] {
    return testing::experiment{}
        .process_with_replica("scheduler", program(planted))
        .process("scheduler", program(planted))
        .log_invariant("each job is one task", each_job_is_one_task())
        .log_invariant("a former leader plans nothing", epochs_follow_jobs())
        .log_invariant("reported work is on disk", totals_never_shrink())
        .in_the_end(planning_goes_on);
  };
}

TEST(scheduler, survives_faults) {
  const testing::result r = testing::check(scheduling(bug::none));
  ASSERT_TRUE(r.ok()) << r;
  std::cout << r;
}

// Run these with --gtest_also_run_disabled_tests to see failures.
TEST(scheduler, DISABLED_acts_after_losing_leadership) {
  const testing::result r =
      testing::check(scheduling(bug::acts_after_losing_leadership), {.shrink_runs = 200});
  ASSERT_TRUE(r.ok()) << r;
}

TEST(scheduler, DISABLED_missing_sync) {
  const testing::result r = testing::check(scheduling(bug::missing_sync), {.shrink_runs = 200});
  ASSERT_TRUE(r.ok()) << r;
}

TEST(scheduler, DISABLED_repeated_submit) {
  const testing::result r = testing::check(scheduling(bug::repeated_submit), {.shrink_runs = 200});
  ASSERT_TRUE(r.ok()) << r;
}

}  // namespace
}  // namespace scheduler
