// SPDX-License-Identifier: Apache-2.0
// What all calls that wait have in common. A new type adds a row to `all_types`.
#include "resources/barrier/barrier.hpp"
#include "resources/group/group.hpp"
#include "resources/lock/lock.hpp"
#include "resources/queue/queue.hpp"
#include "resources/semaphore/semaphore.hpp"
#include "resources/shared_lock/shared_lock.hpp"
#include "resources/tasks/tasks.hpp"

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "tests/resources/handle/timed_session.hpp"
#include "tests/resources/handle_fixture.hpp"

namespace atomix::waiting_types_test {
namespace {

using std::chrono::milliseconds;
using session = std::shared_ptr<invoker>;

constexpr milliseconds longest = milliseconds::max();
constexpr const char* name = "contended";

/// A future of any type, and its only copy.
struct any_wait {
  template <class T>
  any_wait(future<T> call) {  // NOLINT(google-explicit-constructor)
    const auto only = std::make_shared<future<T>>(std::move(call));
    is_ready = [only] {
      return only->is_ready();
    };
    runs_out = [only] {
      return !only->get_for({});
    };
    cancel = [only] {
      only->cancel();
    };
    transformed = [only]() -> any_wait {
      return transform<void>(*only, [](const auto&) { return absl::OkStatus(); });
    };
    chained = [only]() -> any_wait {
      return chain<T>(ready_future<int>(0), [only](int) { return *only; });
    };
    status = [only] {
      if constexpr (std::is_void_v<T>) {
        return only->get();
      } else {
        return only->get().status();
      }
    };
  }

  std::function<bool()> is_ready;
  std::function<bool()> runs_out;
  std::function<void()> cancel;
  std::function<any_wait()> transformed;
  std::function<any_wait()> chained;
  std::function<absl::Status()> status;
};

/// Lets so many calls succeed.
using opener = std::function<void(std::size_t calls)>;

/// Each function makes a handle of its own, and drops it.
struct waiting_type {
  std::string title;
  /// From now on calls wait.
  std::function<opener(const session& rival)> block;
  std::function<any_wait(const session&)> wait;
  std::function<any_wait(const session&)> wait_longest;  // null: it takes no duration
  /// After `opener(1)`: whether no call has kept anything. Null: calls cannot be withdrawn.
  std::function<bool(const session&)> is_free;
  std::function<future<void>(const session&)> destroy;
  bool waits_once_per_session = false;
};

template <class Handle>
future<void> destroy(const session& by) {
  return Handle{by, name}.force_destroy();
}

waiting_type lock_row() {
  return {
      "lock",
      [](const session& rival) -> opener {
        EXPECT_TRUE(lock(rival, name).acquire().get().ok());
        return [rival](std::size_t) {
          handle_fixture::ok(lock{rival, name}.release());
        };
      },
      [](const session& by) { return lock{by, name}.acquire(); },
      [](const session& by) { return lock{by, name}.try_acquire(longest); },
      [](const session& by) { return lock{by, name}.state().get()->holder.is_none(); },
      destroy<lock>,
      true};
}

waiting_type semaphore_row() {
  return {
      "semaphore",
      [](const session& rival) -> opener {
        handle_fixture::ok(semaphore{rival, name}.set_permits(0));
        return [rival](std::size_t calls) {
          handle_fixture::ok(semaphore{rival, name}.set_permits(calls));
        };
      },
      [](const session& by) { return semaphore{by, name}.acquire(); },
      [](const session& by) { return semaphore{by, name}.try_acquire(longest); },
      [](const session& by) { return semaphore{by, name}.state().get()->held == 0; },
      destroy<semaphore>};
}

waiting_type shared_lock_row() {
  return {
      "shared_lock",
      [](const session& rival) -> opener {
        return [held = *shared_lock{rival, name}.acquire().get()](std::size_t) {
          held.release();
        };
      },
      [](const session& by) { return shared_lock{by, name}.acquire_shared(); },
      [](const session& by) { return shared_lock{by, name}.try_acquire_shared(longest); },
      [](const session& by) { return shared_lock{by, name}.state().get()->readers == 0; },
      destroy<shared_lock>};
}

waiting_type latch_row() {
  const auto waiting = std::make_shared<std::uint64_t>();
  return {
      "latch",
      [waiting](const session& rival) -> opener {
        return [waiting, latch = barrier{rival, name}](std::size_t) {
          *waiting = latch.state().get()->waiting;
          handle_fixture::ok(latch.count_down());
        };
      },
      [](const session& by) { return barrier{by, name}.wait(); },
      [](const session& by) { return barrier{by, name}.try_wait(longest); },
      [waiting](const session&) { return *waiting == 0; },
      destroy<barrier>};
}

waiting_type queue_row() {
  return {
      "queue",
      [](const session& rival) -> opener {
        return [rival](std::size_t calls) {
          for (std::size_t i = 0; i < calls; ++i)
            handle_fixture::ok(queue<>{rival, name}.offer("element"));
        };
      },
      [](const session& by) { return queue<>{by, name}.take(); },
      [](const session& by) { return queue<>{by, name}.take(longest); },
      [](const session& by) { return *queue<>{by, name}.size().get() == 1; },
      destroy<queue<>>};
}

constexpr auto succeed = [](const assigned_task<std::string>& /*task*/) {
  return absl::OkStatus();
};

waiting_type tasks_row() {
  return {
      "tasks",
      [](const session& rival) -> opener {
        return [rival](std::size_t) {
          const auto worker = tasks<>{rival, name}.work(succeed);
        };
      },
      [](const session& by) { return tasks<>{by, name}.run("task"); },
      nullptr,
      nullptr,
      destroy<tasks<>>};
}

waiting_type group_row() {
  return {
      "group_message",
      [](const session& rival) -> opener {
        const promise<std::string> answer;
        const auto later = [answer](const group_message&) {
          return answer.get_future();
        };
        EXPECT_TRUE(group(rival, name).join_with_handler({.id = "m"}, later).get().ok());
        return [answer](std::size_t) {
          answer.set("done");
        };
      },
      [](const session& by) {
        return transform<void>(group{by, name}.send_to("m", "topic", ""), [](const auto& reply) {
          return reply.ok() ? reply->content.status() : reply.status();
        });
      },
      nullptr,
      nullptr,
      destroy<group>};
}

std::vector<waiting_type> all_types() {
  return {
      lock_row(),
      semaphore_row(),
      shared_lock_row(),
      latch_row(),
      queue_row(),
      tasks_row(),
      group_row()};
}

std::ostream& operator<<(std::ostream& out, const waiting_type& type) {
  return out << type.title;
}

struct waiting_call : handle_fixture, testing::WithParamInterface<waiting_type> {
  const waiting_type& type = GetParam();
  const opener open = type.block(yours);
};

TEST_P(waiting_call, goes_on_when_its_handle_is_dropped) {
  const any_wait call = type.wait(mine);
  EXPECT_FALSE(call.is_ready());
  open(1);
  ASSERT_TRUE(call.is_ready());
  EXPECT_EQ(call.status(), absl::OkStatus());
}

TEST_P(waiting_call, goes_on_after_a_timeout_while_its_future_lives) {
  const any_wait call = type.wait(mine);
  EXPECT_TRUE(call.runs_out());
  open(1);
  ASSERT_TRUE(call.is_ready());
  EXPECT_EQ(call.status(), absl::OkStatus());
}

TEST_P(waiting_call, keeps_nothing_if_it_is_given_up) {
  EXPECT_TRUE(type.wait(mine).runs_out());
  open(1);
  EXPECT_TRUE(!type.is_free || type.is_free(yours));
}

TEST_P(waiting_call, keeps_nothing_if_a_future_made_from_it_is_given_up) {
  EXPECT_TRUE(type.wait(mine).transformed().runs_out());
  EXPECT_TRUE(type.wait(mine).chained().runs_out());
  open(1);
  EXPECT_TRUE(!type.is_free || type.is_free(yours));
}

TEST_P(waiting_call, is_withdrawn_if_it_is_dropped_without_a_look) {
  static_cast<void>(type.wait(mine));
  if (type.wait_longest) static_cast<void>(type.wait_longest(mine));
  open(1);
  EXPECT_TRUE(!type.is_free || type.is_free(yours));
}

TEST_P(waiting_call, keeps_nothing_if_it_succeeds_between_a_timeout_and_its_drop) {
  std::optional<any_wait> call = type.wait(mine);
  EXPECT_TRUE(call->runs_out());
  open(1);
  call.reset();
  EXPECT_TRUE(!type.is_free || type.title == "latch" || type.is_free(yours));
}

TEST_P(waiting_call, is_not_done_after_a_cancel_only_if_it_is_withdrawn) {
  const any_wait call = type.wait(mine);
  call.cancel();
  ASSERT_TRUE(call.is_ready());
  EXPECT_TRUE(absl::IsCancelled(call.status())) << call.status();
  EXPECT_EQ(certainty_of(call.status()), type.is_free ? certainty::not_done : certainty::unknown);
  open(1);
  EXPECT_TRUE(!type.is_free || type.is_free(yours));
}

TEST_P(waiting_call, is_aborted_with_its_session) {
  const any_wait call = type.wait(mine);
  replica.expire(mine);
  ASSERT_TRUE(call.is_ready());
  EXPECT_TRUE(absl::IsAborted(call.status())) << call.status();
  EXPECT_EQ(certainty_of(call.status()), certainty::unknown);
  open(1);
  EXPECT_TRUE(absl::IsAborted(call.status())) << "it stays so";
}

TEST_P(waiting_call, is_aborted_by_a_deletion) {
  const any_wait call = type.wait(mine);
  ok(type.destroy(yours));
  ASSERT_TRUE(call.is_ready());
  EXPECT_TRUE(absl::IsAborted(call.status())) << call.status();
}

TEST_P(waiting_call, takes_the_longest_duration_for_ever) {
  const any_wait call = (type.wait_longest ? type.wait_longest : type.wait)(mine);
  replica.advance(60'000);
  EXPECT_FALSE(call.is_ready());
  open(1);
  ASSERT_TRUE(call.is_ready());
  EXPECT_EQ(call.status(), absl::OkStatus());
}

TEST_P(waiting_call, leaves_no_listener_behind) {
  const std::size_t before = mine->listeners();
  std::optional<any_wait> call = type.wait(mine);
  call->cancel();
  open(1);
  call.reset();
  EXPECT_EQ(mine->listeners(), before);
}

TEST_P(waiting_call, costs_the_same_with_a_handle_each) {
  constexpr std::size_t count = 3'000;
  const auto counting = std::make_shared<timed_session>(mine);
  std::vector<any_wait> calls;
  calls.reserve(count);
  for (std::size_t i = 0; i < count; ++i)
    calls.push_back(type.wait(counting));
  open(count);
  const auto succeeded = std::ranges::count_if(
      calls, [](const any_wait& each) { return each.is_ready() && each.status().ok(); });
  EXPECT_EQ(static_cast<std::size_t>(succeeded), type.waits_once_per_session ? 1 : count);
  EXPECT_LE(counting->deliveries(), 2 * static_cast<std::size_t>(succeeded));
}

INSTANTIATE_TEST_SUITE_P(
    of, waiting_call, testing::ValuesIn(all_types()), testing::PrintToStringParamName());

using lock_wait = handle_fixture;

TEST_F(lock_wait, is_held_through_any_handle_of_its_session) {
  const lock_grant granted = ok(lock{mine, name}.acquire());
  const lock other{mine, name};
  EXPECT_TRUE(other.grant_of(granted).is_held());
  lock_hold held{other, granted};
  int told = 0;
  held.on_lost([&] { ++told; });
  EXPECT_TRUE(held.is_held() && told == 0);
  replica.expire(mine);
  EXPECT_EQ(told, 1);
}

TEST_F(lock_wait, releases_a_grant_that_was_ready_but_never_read) {
  ok(lock{yours, name}.acquire());
  {
    const future<lock_grant> call = lock{mine, name}.acquire();
    EXPECT_FALSE(call.get_for({}));
    ok(lock{yours, name}.release());
    EXPECT_TRUE(call.is_ready());
  }
  EXPECT_TRUE(ok(lock{yours, name}.state()).holder.is_none());
}

}  // namespace
}  // namespace atomix::waiting_types_test
