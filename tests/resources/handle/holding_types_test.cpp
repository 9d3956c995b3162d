// SPDX-License-Identifier: Apache-2.0
// What all things that a client holds have in common. A new type adds a row to `all_types`.
#include "resources/counter/counter.hpp"
#include "resources/election/election.hpp"
#include "resources/group/group.hpp"
#include "resources/lock/lock.hpp"
#include "resources/semaphore/semaphore.hpp"
#include "resources/shared_lock/shared_lock.hpp"
#include "resources/store/store.hpp"
#include "resources/tasks/tasks.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "tests/resources/handle/timed_session.hpp"
#include "tests/resources/handle_fixture.hpp"

namespace atomix::holding_types_test {
namespace {

using session = std::shared_ptr<invoker>;
using listener = std::function<void()>;
using is_held = std::function<bool()>;

constexpr const char* name = "held";

/// Each function drops its handle.
struct holding_type {
  std::string title;
  /// Takes the thing, and listens for its loss.
  std::function<is_held(const session&, const listener&)> take;
  std::function<future<void>(const session&)> destroy;
};

/// A type with a token.
struct guarded_type {
  std::string title;
  std::function<grant_guard(const session&)> guard;
  std::function<bool(const session&, index_t token)> check;
  std::function<future<void>(const session&)> destroy;
  std::string_view type_name;
};

template <class Handle>
future<void> destroy(const session& by) {
  return Handle{by, name}.force_destroy();
}

template <class Handle>
bool check(const session& by, index_t token) {
  return handle_fixture::ok(Handle{by, name}.check(token));
}

index_t elect(const election& handle) {
  const auto epoch = std::make_shared<index_t>();
  handle_fixture::ok(handle.run("me", [epoch](index_t won) { *epoch = won; }));
  return *epoch;
}

index_t lead(const group& handle) {
  handle_fixture::ok(handle.join({.id = "me"}));
  return handle_fixture::ok(handle.leader()).term;
}

std::vector<guarded_type> guarded_types() {
  return {
      {"lock",
       [](const session& by) -> grant_guard { return *lock{by, name}.hold(); },
       check<lock>,
       destroy<lock>,
       lock::type_name},
      {"semaphore",
       [](const session& by) { return *semaphore{by, name}.hold(); },
       check<semaphore>,
       destroy<semaphore>,
       semaphore::type_name},
      {"writer",
       [](const session& by) { return *shared_lock{by, name}.hold(); },
       check<shared_lock>,
       destroy<shared_lock>,
       shared_lock::type_name},
      {"reader",
       [](const session& by) { return *shared_lock{by, name}.hold_shared(); },
       check<shared_lock>,
       destroy<shared_lock>,
       shared_lock::type_name},
      {"election",
       [](const session& by) {
         const election handle{by, name};
         return grant_guard{handle.leadership(elect(handle))};
       },
       [](const session& by, index_t epoch) { return *election{by, name}.is_leader(epoch).get(); },
       destroy<election>,
       election::type_name},
      {"group",
       [](const session& by) {
         const group handle{by, name};
         return grant_guard{handle.leadership(lead(handle))};
       },
       [](const session& by, index_t term) {
         const group_term now = *group{by, name}.leader().get();
         return now.leader && now.term == term;
       },
       destroy<group>,
       group::type_name}};
}

template <class Handle>
is_held listen_by_handle(const Handle& handle, const fenced_grant& held, const listener& lost) {
  return [held, kept = std::make_shared<listening>(handle.on_lost([lost](auto) { lost(); }))] {
    return held.is_held();
  };
}

is_held listen_by_guard(const guarded_type& type, const session& by, const listener& lost) {
  const auto guard = std::make_shared<grant_guard>(type.guard(by));
  guard->on_lost(lost);
  return [guard] {
    return guard->is_held();
  };
}

is_held listen_to_lease(const future<store_lease>& granted, const listener& lost) {
  const store_lease lease = handle_fixture::ok(granted);
  lease.lost().then([lost](const absl::Status& why) {
    if (!absl::IsCancelled(why)) lost();
  });
  return [lease] {
    return lease.is_held();
  };
}

is_held take_task(const session& by, const listener& lost) {
  const auto revoked = std::make_shared<std::optional<future<void>>>();
  const promise<void> never_done;
  const auto work = [=](const assigned_task<std::string>& task) {
    *revoked = task.revoked;
    task.revoked.then([lost](const absl::Status&) { lost(); });
    return never_done.get_future();
  };
  handle_fixture::ok(tasks<>{by, name}.submit("task"));
  // The try ends with the test, or it would keep its worker.
  return [revoked,
          worker = std::make_shared<task_worker>(tasks<>{by, name}.work(work)),
          end = std::make_shared<listening>([never_done] { never_done.set(absl::OkStatus()); })] {
    return *revoked && !(*revoked)->is_ready();
  };
}

std::vector<holding_type> all_types() {
  std::vector<holding_type> all{
      {"lock_hold",
       [](const session& by, const listener& lost) -> is_held {
         const auto hold = std::make_shared<lock_hold>(*lock{by, name}.hold());
         hold->on_lost(lost);
         return [hold] {
           return hold->is_held();
         };
       },
       destroy<lock>},
      {"lock_handle",
       [](const session& by, const listener& lost) {
         const lock handle{by, name};
         return listen_by_handle(handle, handle.grant_of(*handle.acquire().get()), lost);
       },
       destroy<lock>},
      {"election_handle",
       [](const session& by, const listener& lost) {
         const election handle{by, name};
         return listen_by_handle(handle, handle.leadership(elect(handle)), lost);
       },
       destroy<election>},
      {"group_handle",
       [](const session& by, const listener& lost) {
         const group handle{by, name};
         return listen_by_handle(handle, handle.leadership(lead(handle)), lost);
       },
       destroy<group>},
      {"session_lease",
       [](const session& by, const listener& lost) {
         return listen_to_lease(store<>{by, name}.session_lease(), lost);
       },
       destroy<store<>>},
      {"task", take_task, destroy<tasks<>>}};
  for (const guarded_type& type : guarded_types())
    all.push_back({type.title + "_guard", std::bind_front(listen_by_guard, type), type.destroy});
  return all;
}

std::ostream& operator<<(std::ostream& out, const holding_type& type) {
  return out << type.title;
}
std::ostream& operator<<(std::ostream& out, const guarded_type& type) {
  return out << type.title;
}

struct held_thing : handle_fixture, testing::WithParamInterface<holding_type> {
  const std::shared_ptr<timed_session> timed = std::make_shared<timed_session>(mine);
  const std::shared_ptr<int> losses = std::make_shared<int>(0);
  const is_held believes = GetParam().take(timed, [count = losses] { ++*count; });
};

TEST_P(held_thing, is_not_believed_after_the_deadline_even_before_the_timer_rings) {
  timed->time().move_to(timed_session::until_ms - 1);
  EXPECT_TRUE(believes());
  timed->time().move_to(timed_session::until_ms);
  EXPECT_FALSE(believes());
  EXPECT_FALSE(timed->deadline()->extend(2 * timed_session::until_ms));
  EXPECT_FALSE(believes());
  timed->time().ring();
  EXPECT_EQ(*losses, 1);
}

TEST_P(held_thing, is_reported_lost_by_the_timer_and_only_once) {
  timed->time().move_to(timed_session::until_ms);
  timed->time().ring();
  EXPECT_EQ(*losses, 1);
  replica.expire(mine);
  EXPECT_EQ(*losses, 1);
}

TEST_P(held_thing, follows_a_deadline_that_moves) {
  EXPECT_TRUE(timed->deadline()->extend(2 * timed_session::until_ms));
  timed->time().move_to(timed_session::until_ms);
  timed->time().ring();
  EXPECT_TRUE(believes());
  EXPECT_EQ(*losses, 0);
  timed->time().move_to(2 * timed_session::until_ms);
  timed->time().ring();
  EXPECT_EQ(*losses, 1);
}

TEST_P(held_thing, is_lost_with_its_session) {
  replica.expire(mine);
  EXPECT_EQ(*losses, 1);
  EXPECT_FALSE(believes());
}

TEST_P(held_thing, is_lost_with_its_resource) {
  ok(GetParam().destroy(yours));
  replica.advance(5'000);  // a lease learns of it by its next renewal
  EXPECT_EQ(*losses, 1);
  EXPECT_FALSE(believes());
}

INSTANTIATE_TEST_SUITE_P(
    of, held_thing, testing::ValuesIn(all_types()), testing::PrintToStringParamName());

struct guarded_grant : handle_fixture, testing::WithParamInterface<guarded_type> {
  const guarded_type& type = GetParam();
};

TEST_P(guarded_grant, is_released_with_its_last_guard_and_not_reported_lost) {
  std::optional<grant_guard> first = type.guard(mine);
  const index_t token = first->token();
  first->on_lost([] { ADD_FAILURE() << "a release is no loss"; });
  {
    const grant_guard second = std::move(*first);
    first.reset();
    EXPECT_TRUE(second.is_held());
    EXPECT_TRUE(type.check(yours, token));
  }
  EXPECT_FALSE(type.check(yours, token));
  EXPECT_GT(type.guard(yours).token(), token);
  replica.expire(mine);
}

/// A handle of any type, as the command line has.
struct any_handle : handle {
  any_handle(const std::shared_ptr<invoker>& by, std::string_view of_type)
      : handle(by, holding_types_test::name, of_type) {}
};

TEST_P(guarded_grant, prevents_a_deletion_that_is_not_forced) {
  const any_handle resource{yours, type.type_name};
  const grant_guard guard = type.guard(mine);
  const absl::Status refused = resource.destroy().get();
  EXPECT_TRUE(absl::IsFailedPrecondition(refused)) << refused;
  EXPECT_NE(refused.message().find("is held"), std::string::npos) << refused;
  EXPECT_TRUE(guard.is_held() && type.check(yours, guard.token()));
  ok(guard.release());
  ok(resource.destroy());
}

TEST_P(guarded_grant, is_released_only_once) {
  const grant_guard guard = type.guard(mine);
  EXPECT_TRUE(ok(guard.release()));
  EXPECT_FALSE(guard.is_held());
  const grant_guard next = type.guard(mine);
  EXPECT_FALSE(ok(guard.release()));
  EXPECT_TRUE(type.check(yours, next.token()));
}

TEST_P(guarded_grant, tells_each_late_listener_at_once) {
  const grant_guard guard = type.guard(mine);
  replica.expire(mine);
  int told = 0;
  guard.on_lost([&] { ++told; });
  guard.on_lost([&] { ++told; });
  EXPECT_EQ(told, 2);
}

TEST_P(guarded_grant, stops_unfenced_writes_from_its_loss_to_its_release) {
  const counter count{mine, "count"};
  const grant_guard guard = type.guard(mine);
  ok(count.set(1));
  replica.expire(mine);
  replica.reopen(mine);
  const absl::Status refused = count.set(2).get();
  EXPECT_TRUE(is_fenced_off(refused)) << refused;
  EXPECT_NE(refused.message().find("'held'"), std::string::npos) << refused;
  EXPECT_EQ(certainty_of(refused), certainty::not_done);
  EXPECT_EQ(ok(count.get()), 1);
  EXPECT_FALSE(ok(guard.release()));
  ok(count.set(3));
}

TEST_P(guarded_grant, can_be_replaced_after_its_loss) {
  const counter count{mine, "count"};
  grant_guard guard = type.guard(mine);
  ok(type.destroy(yours));
  grant_guard next = type.guard(mine);
  ok(count.under(next).set(1));
  EXPECT_TRUE(is_fenced_off(count.set(2).get()));
  guard = std::move(next);
  ok(count.set(3));
}

TEST_P(guarded_grant, stops_writes_at_its_deadline_even_before_the_timer_rings) {
  const auto timed = std::make_shared<timed_session>(mine);
  const grant_guard guard = type.guard(timed);
  timed->time().move_to(timed_session::until_ms);
  EXPECT_TRUE(is_fenced_off(counter(timed, "count").set(1).get()));
}

INSTANTIATE_TEST_SUITE_P(
    of, guarded_grant, testing::ValuesIn(guarded_types()), testing::PrintToStringParamName());

using loss_listener = handle_fixture;

TEST_F(loss_listener, keeps_its_handle_and_its_session) {
  int told = 0;
  listening kept;
  {
    const lock handle{std::make_shared<timed_session>(mine), name};
    ok(handle.acquire());
    kept = handle.on_lost([&](lock_grant) { ++told; });
  }
  replica.expire(mine);
  EXPECT_EQ(told, 1);
}

using kept_lease = handle_fixture;

TEST_F(kept_lease, has_a_deadline_of_its_own) {
  const auto timed = std::make_shared<timed_session>(mine);
  int told = 0;
  const is_held believes =
      listen_to_lease(store<>{timed, name}.keep_lease(std::chrono::seconds{30}), [&] { ++told; });
  timed->time().move_to(10'001);
  replica.advance(10'000);  // the first renewal
  timed->time().move_to(37'000);
  timed->time().ring();
  EXPECT_TRUE(believes());
  timed->time().move_to(37'001);
  timed->time().ring();
  EXPECT_EQ(told, 1);
  EXPECT_FALSE(believes());
}

}  // namespace
}  // namespace atomix::holding_types_test
