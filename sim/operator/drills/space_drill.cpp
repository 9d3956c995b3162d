// SPDX-License-Identifier: Apache-2.0
// Small disks and a quota: data is refused in time, and deleting is the way out.
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/map/map.hpp"
#include "resources/tasks/tasks.hpp"

#include <absl/strings/str_cat.h>

#include <string>

namespace atomix::sim {
namespace {

constexpr std::uint64_t disk_bytes = 512U << 10U;
constexpr std::uint64_t value_bytes = 8U << 10U;

class space_drill {
 public:
  space_drill(drill_cluster& cluster, std::size_t members) : cluster_(cluster), members_(members) {}

  void fill_disks() {
    for (std::size_t i = 0; i < members_; ++i)
      cluster_.member(i).media().set_size(disk_bytes);
    cluster_.context().wait(3 * second);  // they look at their disks
    const std::uint64_t stored = fill("could not hold the next snapshot");
    cluster_.expect("a quarter of a disk holds data", stored >= disk_bytes / 4);
    cluster_.leader().end(ending::killed);
    cluster_.leader().start_or_report();
    if (cluster_.await_leader()) get_out();
  }

  void reach_quota() {
    constexpr std::uint64_t quota = 128U << 10U;
    wire::Request request;
    request.mutable_set_quota()->set_bytes(quota);
    const auto answer = cluster_.ask(request);
    cluster_.expect("a quota is set", answer.ok() && answer->quota_set().code() == 0);
    cluster_.context().wait(3 * second);
    const tasks<> list{cluster_.connect(), "tasks"};
    cluster_.value_of("configure", list.configure({1}));
    cluster_.value_of("submit", list.submit("task"));
    const std::uint64_t stored = fill("would exceed the quota");
    cluster_.expect("the state ends near its quota", stored > quota / 2 && stored < quota * 5 / 4);
    fail_a_task(list);
    get_out();
  }

  /// As another program does.
  void take_all_room() {
    extra_server& victim = cluster_.member(members_ - 1);
    victim.media().space_bytes(0);
    std::vector<future<void>> writes;
    for (const char* key : {"a", "b", "c", "d"})
      writes.push_back(data_.set(key, std::string(value_bytes, 'x')));
    cluster_.expect_logged(victim, "the log waits for room");
    victim.media().forget_faults();
    cluster_.expect_logged(victim, "the log has room again");
    for (const future<void>& write : writes)
      cluster_.value_of("a write that has waited for room", write);
    expect_no_failure();
  }

 private:
  // Returns the bytes that were accepted.
  std::uint64_t fill(const char* reason) {
    std::uint64_t count = 0;
    absl::Status how;
    for (; how.ok() && count < 2 * disk_bytes / value_bytes; count += how.ok() ? 1U : 0U)
      how = cluster_.finish(data_.set(absl::StrCat(count), std::string(value_bytes, 'x')));
    cluster_.expect_error("a write", how, absl::StatusCode::kResourceExhausted, reason);
    cluster_.expect("a refused write has no effect", certainty_of(how) == certainty::not_done);
    cluster_.expect(
        "all that was accepted is there", cluster_.value_of("size", data_.size()) == count);
    return count * value_bytes;
  }

  void fail_a_task(const tasks<>& list) const {
    for (int i = 0;
         cluster_.finish(data_.set(absl::StrCat("small ", i), std::string(500, 'x'))).ok();)
      ++i;
    const task_worker worker =
        list.work([](const auto&) { return absl::InternalError(std::string(1'000, 'x')); });
    cluster_.context().wait(1 * second);
    const auto failed = cluster_.value_of("failed", list.failed());
    cluster_.expect(
        "a task fails, and its reason takes no room",
        failed.size() == 1 && failed[0].reason.empty());
  }

  void get_out() {
    const map<> fresh{cluster_.connect(), "data"};
    cluster_.value_of("a removal", fresh.remove("0"));
    cluster_.value_of("a deletion", fresh.destroy());
    cluster_.context().wait(2 * second);
    cluster_.value_of("a write after a deletion", fresh.set("key", std::string(value_bytes, 'x')));
    expect_no_failure();
  }

  void expect_no_failure() const {
    for (std::size_t i = 0; i < members_; ++i)
      cluster_.expect_ok("a member that is short of room", cluster_.member(i).failure());
  }

  drill_cluster& cluster_;
  std::size_t members_;
  map<> data_{cluster_.connect(), "data"};
};

}  // namespace

void run_space_drill(operator_context& context, prng chance) {
  const std::size_t members = chance.chance(1, 2) ? 1 : 3;
  drill_cluster cluster{context};
  if (!cluster.found(members)) return;
  space_drill drill{cluster, members};
  if (chance.chance(1, 2)) drill.take_all_room();
  cluster.value_of("a deletion", map<>{cluster.connect(), "data"}.destroy());
  chance.chance(1, 3) ? drill.reach_quota() : drill.fill_disks();
}

}  // namespace atomix::sim
