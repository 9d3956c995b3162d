// SPDX-License-Identifier: Apache-2.0
// Calls that handles make by themselves, while the client is busy or the cluster is out of reach.
#include "resources/election/election.hpp"
#include "resources/group/group.hpp"
#include "resources/lock/lock.hpp"
#include "resources/map/map.hpp"
#include "resources/tasks/tasks.hpp"

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix::own_calls_test {
namespace {

/// Refuses the next command if it is told to. Calls that wait for room do so until `make_room`.
class strained_session final : public invoker {
 public:
  explicit strained_session(std::shared_ptr<invoker> behind) : behind_(std::move(behind)) {}

  void refuse_next() { is_busy_ = true; }
  void set_full(bool is_so) { is_full_ = is_so; }
  /// Commands time out, as they do while the next session cannot be opened.
  void begin_outage() { is_in_outage_ = true; }
  void end_outage() {
    is_in_outage_ = false;
    newest_watcher_(session_state::connected);
  }
  void make_room() {
    for (const auto& then : std::exchange(waiting_, {}))
      then(absl::OkStatus());
  }
  /// Commands are kept from now on, as on their way to the leader, until `pass_on`.
  void keep_commands() { keeps_commands_ = true; }
  /// Lets the oldest kept command reach the cluster. Returns false if there is none.
  bool pass_on() {
    if (kept_.empty()) return false;
    const auto oldest = std::move(kept_.front());
    kept_.pop_front();
    oldest();
    return true;
  }
  /// Gives `event` to the newest listener.
  void deliver(std::string_view event) const { newest_(index_t{1}, event); }

  void command(const resource_name& resource, std::string operation, completion done) override {
    if (is_in_outage_) return done(absl::UnavailableError("out of reach"));
    if (is_full_) return done(absl::ResourceExhaustedError("the cluster takes no more data"));
    if (std::exchange(is_busy_, false))
      return done(too_many_at_once(absl::ResourceExhaustedError("busy")));
    if (!keeps_commands_) return behind_->command(resource, std::move(operation), std::move(done));
    kept_.emplace_back([=, this] { behind_->command(resource, operation, done); });
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    behind_->query(resource, std::move(operation), level, std::move(done));
  }
  listener_id listen(const std::string& resource, event_listener listener) override {
    if (!resource.starts_with('\0')) newest_ = listener;  // not that of notices
    return behind_->listen(resource, std::move(listener));
  }
  listener_id watch_state(state_listener listener) override {
    newest_watcher_ = listener;
    return behind_->watch_state(std::move(listener));
  }
  void forget(listener_id listener) override { behind_->forget(listener); }
  void call_after(std::chrono::milliseconds delay, const std::function<void()>& then) override {
    behind_->call_after(delay, then);
  }
  void when_there_is_room(std::function<void(const absl::Status&)> then) override {
    waiting_.push_back(std::move(then));
  }

 private:
  std::shared_ptr<invoker> behind_;
  bool is_busy_ = false;
  bool is_full_ = false;
  bool is_in_outage_ = false;
  bool keeps_commands_ = false;
  std::deque<std::function<void()>> kept_;
  std::vector<std::function<void(const absl::Status&)>> waiting_;
  event_listener newest_;
  state_listener newest_watcher_;
};

absl::Status status_of(const absl::Status& how) {
  return how;
}
template <class T>
absl::Status status_of(const absl::StatusOr<T>& result) {
  return result.status();
}

struct own_calls : handle_fixture {
  std::shared_ptr<strained_session> strained = std::make_shared<strained_session>(mine);
  tasks<int> jobs{strained, "jobs"};
  map<int, int> prices{strained, "prices"};

  [[nodiscard]] task_worker worker() const {
    return jobs.work([](const assigned_task<int>&) { return absl::OkStatus(); });
  }
  void reopen_while_busy() {
    replica.expire(mine);
    strained->refuse_next();
    replica.reopen(mine);
    strained->make_room();
  }
  /// After an expiry, `end` overtakes the handle's own command. `begin` is called as soon as `end`
  /// has returned. Returns how `begin` ended.
  template <class End, class Begin>
  absl::Status end_and_begin_after_expiry(End end, Begin begin) {
    replica.expire(mine);
    strained->refuse_next();
    replica.reopen(mine);
    strained->keep_commands();
    const auto ended = end();
    strained->make_room();
    while (!ended.is_ready() && strained->pass_on()) {
    }
    if (!ended.is_ready()) return absl::DeadlineExceededError("the first call did not return");
    const auto begun = begin();
    while (strained->pass_on()) {
    }
    return status_of(begun.get());
  }
};

TEST_F(own_calls, a_candidate_enters_again_once_a_full_cluster_has_room) {
  const election first{yours, "leader"};
  const election second{strained, "leader"};
  bool is_elected = false;
  ok(first.run("first", [](index_t) {}));
  ok(second.run("second", [&is_elected](index_t) { is_elected = true; }));
  replica.expire(mine);
  strained->set_full(true);
  replica.reopen(mine);
  replica.advance(1'000);
  EXPECT_EQ(ok(first.candidates()).size(), 1U);
  strained->set_full(false);
  replica.advance(1'000);
  EXPECT_TRUE(ok(first.resign()));
  EXPECT_TRUE(is_elected);
}

TEST_F(own_calls, a_worker_that_is_created_during_a_long_outage_starts_after_it) {
  strained->begin_outage();
  const task_worker late = worker();
  EXPECT_EQ(late.ready().get().code(), absl::StatusCode::kUnavailable);
  strained->end_outage();
  ok(jobs.run(1));
}

TEST_F(own_calls, a_worker_that_stops_does_not_overtake_its_last_report) {
  const promise<void> slow;
  task_worker stopped = jobs.work([&slow](const assigned_task<int>&) { return slow.get_future(); });
  const future<void> done = jobs.run(1);
  stopped.stop();
  strained->refuse_next();
  slow.set(absl::OkStatus());
  strained->make_room();
  ASSERT_TRUE(done.is_ready());
  EXPECT_EQ(ok(jobs.counts()).workers, 0U);
}

TEST_F(own_calls, a_cache_that_is_created_during_a_long_outage_is_filled_after_it) {
  ok(prices.set(1, 3));
  strained->begin_outage();
  const auto cache = prices.cache();
  EXPECT_EQ(cache.ready().get().code(), absl::StatusCode::kUnavailable);
  strained->end_outage();
  ok(cache.ready());
  EXPECT_EQ(cache.get(1).value_or(std::nullopt), 3);
}

TEST_F(own_calls, a_worker_that_is_stopped_while_it_waits_for_room_is_never_registered) {
  strained->refuse_next();
  worker().stop();
  strained->make_room();
  EXPECT_EQ(ok(jobs.counts()).workers, 0U);
}

TEST_F(own_calls, a_cache_reads_again_if_it_followed_a_deleted_map_late) {
  const auto cache = prices.cache();
  const map<int, int> theirs{yours, "prices"};
  strained->refuse_next();
  ok(theirs.destroy());
  ok(theirs.set(1, 3));
  strained->make_room();
  EXPECT_EQ(cache.get(1).value_or(std::nullopt), 3);
}

TEST_F(own_calls, a_cache_of_a_busy_client_stops_following_when_it_is_destroyed) {
  {
    const auto cache = prices.cache();
    strained->refuse_next();
  }
  strained->make_room();
  mine->listen("prices", [](index_t, std::string_view) { ADD_FAILURE() << "an event came"; });
  ok(prices.set(1, 3));
}

TEST_F(own_calls, a_busy_member_joins_again) {
  const group team{strained, "team"};
  ok(team.join());
  const listening removals = team.on_removed([](const std::string& id) { ADD_FAILURE() << id; });
  reopen_while_busy();
  EXPECT_EQ(ok(team.members()).size(), 1U);
}

TEST_F(own_calls, a_busy_candidate_enters_again) {
  ok(election{yours, "vote"}.run("first", [](index_t) {}));
  const election vote{strained, "vote"};
  ok(vote.run("second", [](index_t) {}));
  reopen_while_busy();
  EXPECT_EQ(ok(vote.candidates()).size(), 2U);
}

TEST_F(own_calls, a_candidate_can_run_after_a_resignation_that_overtook_its_second_entry) {
  ok(election{yours, "vote"}.run("first", [](index_t) {}));
  const election vote{strained, "vote"};
  ok(vote.run("second", [](index_t) {}));
  const auto run = [&] {
    return vote.run("third", [](index_t) {});
  };
  EXPECT_EQ(end_and_begin_after_expiry([&] { return vote.resign(); }, run), absl::OkStatus());
  EXPECT_EQ(ok(vote.candidates()).back().candidate, "third");
}

TEST_F(own_calls, a_member_can_join_after_a_leave_that_overtook_its_second_join) {
  const group team{strained, "team"};
  ok(team.join());
  const auto join = [&] {
    return team.join();
  };
  EXPECT_EQ(end_and_begin_after_expiry([&] { return team.leave(); }, join), absl::OkStatus());
  EXPECT_EQ(ok(team.members()).size(), 1U);
}

TEST_F(own_calls, a_busy_hold_releases_its_lock) {
  const lock door{strained, "door"};
  {
    const auto hold = door.hold();
    ASSERT_TRUE(hold.ok());
    strained->refuse_next();
  }
  strained->make_room();
  EXPECT_TRUE(ok(door.state()).holder.is_none());
}

TEST_F(own_calls, a_send_waits_although_its_handle_is_gone) {
  group_membership away;
  away.id = "ada";
  away.stays = group_membership::always;
  ok(group{yours, "team"}.join(away));
  replica.close(yours);
  const auto answer = group{mine, "team"}.send_to("ada", "topic", "text");
  EXPECT_FALSE(answer.is_ready());
  ok(group{mine, "team"}.remove_member("ada"));
  EXPECT_EQ(ok(answer).member, "ada");
}

TEST_F(own_calls, a_listener_of_a_map_learns_that_an_event_is_unreadable) {
  absl::Status seen;
  const subscription changes = prices.on_change([&](const auto& e) { seen = e.status; });
  strained->deliver("\x7f");
  EXPECT_EQ(seen.code(), absl::StatusCode::kInternal);
}

}  // namespace
}  // namespace atomix::own_calls_test
