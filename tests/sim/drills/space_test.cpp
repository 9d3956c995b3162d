// SPDX-License-Identifier: Apache-2.0
// Small disks and a quota: data is refused in time, and deleting is the way out.
#include "resources/counter/counter.hpp"
#include "resources/map/map.hpp"
#include "resources/tasks/tasks.hpp"

#include <absl/strings/str_cat.h>

#include <string>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::space_test {
namespace {

constexpr std::uint64_t disk_bytes = 512U << 10U;
constexpr std::uint64_t value_bytes = 8U << 10U;

class space_drill : public drill {
 protected:
  space_drill() : drill(variant<std::size_t>({1, 3})) {}

  void fill_disks() {
    for (std::size_t i = 0; i < members_; ++i)
      member(i).media().set_size(disk_bytes);
    context().wait(3 * second);  // they look at their disks
    const std::uint64_t stored = fill("could not hold the next snapshot");
    EXPECT_GE(stored, disk_bytes / 4) << "a quarter of a disk holds data";
    leader().end(ending::killed);
    leader().start_or_report();
    ASSERT_TRUE(await_leader());
    get_out();
  }

  void set_quota(std::uint64_t quota) {
    wire::Request request;
    request.mutable_set_quota()->set_bytes(quota);
    const auto answer = ask(request);
    EXPECT_TRUE(answer.ok() && answer->quota_set().code() == 0) << "a quota is set";
    context().wait(3 * second);
  }

  void reach_quota() {
    constexpr std::uint64_t quota = 128U << 10U;
    set_quota(quota);
    const tasks<> list{connect(), "tasks"};
    EXPECT_TRUE(succeeds(list.configure({1})));
    EXPECT_TRUE(succeeds(list.submit("task")));
    const std::uint64_t stored = fill("would exceed the quota");
    EXPECT_TRUE(stored > quota / 2 && stored < quota * 5 / 4) << "the state ends near its quota";
    fail_a_task(list);
    get_out();
  }

  /// As another program does.
  void take_all_room() {
    extra_server& victim = member(members_ - 1);
    victim.media().space_bytes(0);
    std::vector<future<void>> writes;
    for (const char* key : {"a", "b", "c", "d"})
      writes.push_back(data_.set(key, std::string(value_bytes, 'x')));
    EXPECT_TRUE(logs(victim, "the log waits for room"));
    victim.media().forget_faults();
    EXPECT_TRUE(logs(victim, "the log has room again"));
    for (const future<void>& write : writes)
      EXPECT_TRUE(succeeds(write)) << "a write that has waited for room";
    expect_no_failure();
  }

  // Returns the bytes that were accepted.
  std::uint64_t fill(const char* reason) {
    std::uint64_t count = 0;
    absl::Status how;
    for (; how.ok() && count < 2 * disk_bytes / value_bytes; count += how.ok() ? 1U : 0U)
      how = finish(data_.set(absl::StrCat(count), std::string(value_bytes, 'x')));
    EXPECT_TRUE(is_error(how, kResourceExhausted, reason));
    EXPECT_EQ(certainty_of(how), certainty::not_done) << "a refused write has no effect";
    EXPECT_EQ(value_of(data_.size()), count) << "all that was accepted is there";
    return count * value_bytes;
  }

  void fail_a_task(const tasks<>& list) const {
    for (int i = 0; finish(data_.set(absl::StrCat("small ", i), std::string(500, 'x'))).ok();)
      ++i;
    const task_worker worker =
        list.work([](const auto&) { return absl::InternalError(std::string(1'000, 'x')); });
    context().wait(1 * second);
    const auto failed = value_of(list.failed());
    EXPECT_TRUE(failed.size() == 1 && failed[0].reason.empty())
        << "a task fails, and its reason takes no room";
  }

  void get_out() {
    const map<> fresh{connect(), "data"};
    EXPECT_TRUE(succeeds(fresh.remove("0")));
    EXPECT_TRUE(succeeds(fresh.destroy()));
    context().wait(2 * second);
    EXPECT_TRUE(succeeds(fresh.set("key", std::string(value_bytes, 'x'))))
        << "a write after a deletion";
    expect_no_failure();
  }

  void expect_no_failure() const {
    for (std::size_t i = 0; i < members_; ++i)
      EXPECT_TRUE(is_ok(member(i).failure())) << "a member that is short of room";
  }

  const std::size_t members_ = addresses().size();
  map<> data_{connect(), "data"};
};

TEST_P(space_drill, small_disks_refuse_data_in_time_and_deleting_is_the_way_out) {
  fill_disks();
}

TEST_P(space_drill, a_quota_refuses_data_and_deleting_is_the_way_out) {
  reach_quota();
}

TEST_P(space_drill, a_quota_limits_the_number_of_small_resources) {
  set_quota(256U << 10U);
  const auto session = connect();
  const auto numbered = [&session](int number) {
    return counter{session, absl::StrCat(number)};
  };
  int count = 0;
  absl::Status how;
  for (; how.ok() && count < 2'000; count += how.ok() ? 1 : 0)
    how = finish(numbered(count).set(1));
  EXPECT_TRUE(is_error(how, kResourceExhausted, "would exceed the quota"));
  ASSERT_GT(count, 1'024);
  while (count > 1'024)
    ASSERT_TRUE(succeeds(numbered(--count).destroy()));
  context().wait(2 * second);
  EXPECT_TRUE(succeeds(numbered(count).set(1))) << "a write after deletions";
}

TEST_P(space_drill, a_member_waits_for_room_and_then_keeps_the_limit_of_its_disk) {
  take_all_room();
  ASSERT_TRUE(succeeds(data_.destroy()));
  fill_disks();
}

TEST_P(space_drill, a_member_waits_for_room_and_then_keeps_a_quota) {
  take_all_room();
  ASSERT_TRUE(succeeds(data_.destroy()));
  reach_quota();
}

INSTANTIATE_TEST_SUITE_P(seeds, space_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::space_test
