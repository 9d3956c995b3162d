// SPDX-License-Identifier: Apache-2.0
// Callbacks of each kind that throw: what is logged, what fails, and what goes on.
#include "resources/handle/callbacks/callback_guard.hpp"

#include "resources/bus/bus.hpp"
#include "resources/counter/counter.hpp"
#include "resources/election/election.hpp"
#include "resources/group/group.hpp"
#include "resources/lock/lock.hpp"
#include "resources/map/map.hpp"
#include "resources/multimap/multimap.hpp"
#include "resources/queue/queue.hpp"
#include "resources/set/set.hpp"
#include "resources/tasks/tasks.hpp"
#include "resources/topic/topic.hpp"
#include "resources/value/value.hpp"

#include <coroutine>
#include <new>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

/// Its codec throws for "bad" when it decodes, and for "worse" when it encodes.
struct fragile {
  std::string text;
};

}  // namespace

template <>
struct codec<fragile> {
  static std::string encode(const fragile& from) {
    if (from.text == "worse") throw 7;
    return from.text;
  }
  static absl::StatusOr<fragile> decode(std::string_view bytes) {
    if (bytes == "bad") throw 7;
    return fragile{std::string{bytes}};
  }
};

namespace {

constexpr auto throw_int = [](const auto&...) {
  throw 7;
};

struct throwing_callback : handle_fixture {
  throwing_callback() { testing::internal::CaptureStderr(); }
  ~throwing_callback() override { testing::internal::GetCapturedStderr(); }

  /// Standard error has exactly these sentences since the last call.
  static void expect_logged(const std::vector<std::string>& sentences) {
    const std::string logged = testing::internal::GetCapturedStderr();
    testing::internal::CaptureStderr();
    std::string expected;
    for (const std::string& each : sentences)
      expected += "atomix: " + each + "\n";
    EXPECT_EQ(logged, expected);
  }
  static void expect_thrown(const absl::Status& how, const std::string& message) {
    EXPECT_EQ(how, unknown_outcome(absl::InternalError(message)));
  }
};

/// A coroutine whose exception leaves `resume`. Its owner destroys the frame.
struct rethrowing {
  struct promise_type {
    rethrowing get_return_object() {
      return {std::coroutine_handle<promise_type>::from_promise(*this)};
    }
    std::suspend_never initial_suspend() noexcept { return {}; }
    std::suspend_always final_suspend() noexcept { return {}; }
    void return_void() {}
    void unhandled_exception() { throw; }
  };
  std::coroutine_handle<> frame;
};

// The frame keeps the future. NOLINTNEXTLINE(performance-unnecessary-value-param)
rethrowing throw_after(future<int> awaited) {
  static_cast<void>(co_await awaited);
  throw 7;
}

TEST_F(throwing_callback, is_logged_on_one_line) {
  resources::run_callback({"A listener", "a\nb"}, [] { throw std::out_of_range{"c\nd"}; });
  expect_logged({"A listener of 'a b' threw std::out_of_range: c d"});
}

TEST_F(throwing_callback, does_not_stop_later_continuations) {
  const promise<int> p;
  int calls = 0;
  const rethrowing waiting = throw_after(p.get_future());
  for (int i = 0; i < 2; ++i) {
    p.get_future().then([&calls](const auto&) { ++calls; });
    p.get_future().then(throw_int);
  }
  p.set(1);
  waiting.frame.destroy();
  EXPECT_EQ(calls, 2);
  EXPECT_NO_THROW(p.get_future().then(throw_int));
  expect_logged(std::vector<std::string>(4, "A continuation threw int"));
}

TEST_F(throwing_callback, fails_transform_and_chain) {
  const promise<int> p;
  const auto changed = transform<int>(p.get_future(), [](const auto&) -> int { throw 7; });
  const auto chained = chain<int>(p.get_future(), [](int) -> future<int> { throw 7; });
  p.set(1);
  expect_thrown(changed.get().status(), "A function of transform threw int");
  expect_thrown(chained.get().status(), "A function of chain threw int");
  expect_logged({"A function of transform threw int", "A function of chain threw int"});
}

TEST_F(throwing_callback, does_not_stop_other_listeners_or_later_events) {
  const counter n{mine, "n"};
  int calls = 0;
  const subscription first = n.on_change(throw_int);
  const subscription second = n.on_change([&calls](const auto&) { ++calls; });
  ok(n.set(1));
  ok(n.set(2));
  EXPECT_EQ(calls, 2);
  expect_logged({"A listener of 'n' threw int", "A listener of 'n' threw int"});
}

TEST_F(throwing_callback, is_caught_for_each_collection) {
  const value<> v{mine, "v"};
  const map<> m{mine, "m"};
  const multimap<> mm{mine, "mm"};
  const set<> s{mine, "s"};
  const queue<> q{mine, "q"};
  const topic<> t{mine, "t"};
  const subscription listeners[] = {
      v.on_change(throw_int),
      m.on_change(throw_int),
      mm.on_change(throw_int),
      s.on_change(throw_int),
      q.on_change(throw_int),
      t.subscribe(throw_int)};
  ok(v.set("1"));
  ok(m.set("k", "1"));
  ok(mm.put("k", "1"));
  ok(s.add("1"));
  ok(q.offer("1"));
  ok(t.publish_and_wait("1"));
  std::vector<std::string> expected;
  for (const std::string name : {"v", "m", "mm", "s", "q", "t"})
    expected.push_back("A listener of '" + name + "' threw int");
  expect_logged(expected);
}

TEST_F(throwing_callback, does_not_hide_a_loss_from_other_listeners) {
  const lock l{mine, "l"};
  lock_hold held{l, ok(l.acquire())};
  held.on_lost(throw_int);
  int calls = 0;
  const listening first = l.on_lost(throw_int);
  const listening second = l.on_lost([&calls](lock_grant) { ++calls; });
  const subscription ears = counter{mine, "n"}.on_change([](const auto&) {});
  ears.on_missed(throw_int);
  replica.expire(mine);
  EXPECT_EQ(calls, 1);
  expect_logged(std::vector<std::string>(2, "An on_lost listener of 'l' threw int"));
  replica.reopen(mine);
  expect_logged({"An on_missed listener of 'n' threw int"});
}

TEST_F(throwing_callback, keeps_the_leadership) {
  const election e{mine, "e"};
  ok(e.run("me", throw_int));
  EXPECT_TRUE(ok(e.leader()).has_value());
  expect_logged({"An elected callback of 'e' threw int"});
}

TEST_F(throwing_callback, fails_a_message_of_a_group) {
  const group g{mine, "g"};
  const listening removal = g.on_removed(throw_int);
  ok(g.join(
      {.id = "a", .data = "", .on_message = [](const group_message&) -> std::string { throw 7; }}));
  const group other{yours, "g"};
  EXPECT_EQ(
      ok(other.send_to("a", "t", "")).content.status().message(), "A message handler threw int");
  EXPECT_TRUE(ok(other.remove_member("a")));
  expect_logged({"A message handler of 'g' threw int", "An on_removed listener of 'g' threw int"});
}

TEST_F(throwing_callback, fails_a_task_and_the_worker_goes_on) {
  const tasks<int> jobs{mine, "jobs"};
  ok(jobs.configure({1}));
  task_worker worker = jobs.work([](const assigned_task<int>& task) {
    if (task.content == 1) throw 7;
    return absl::OkStatus();
  });
  EXPECT_EQ(jobs.run(1).get().ToString(absl::StatusToStringMode::kWithNoExtraData), "ABORTED: int");
  ok(jobs.run(2));
  worker = jobs.work([](const assigned_task<int>& task) {
    if (task.content == 1) throw std::out_of_range{"map::at"};
    return ready_future<void>(absl::OkStatus());
  });
  EXPECT_EQ(
      jobs.run(1).get().ToString(absl::StatusToStringMode::kWithNoExtraData), "ABORTED: map::at");
  ok(jobs.run(2));
  expect_logged(
      {"A task handler of 'jobs' threw int",
       "A task handler of 'jobs' threw std::out_of_range: map::at"});
}

TEST_F(throwing_callback, fails_a_request_on_a_bus) {
  const bus there{yours, "b"};
  ok(there.open("here:0"));
  const bus_consumer consumer = there.consume("t", [](const std::string& message) {
    if (message == "bad") throw 7;
    return message;
  });
  const bus here{mine, "b"};
  expect_thrown(here.send("t", "bad").get().status(), "A consumer threw int");
  EXPECT_EQ(ok(here.send("t", "good")), "good");
  expect_logged({"A consumer of 'b' threw int"});
}

TEST_F(throwing_callback, in_a_codec_fails_the_call_or_marks_the_event) {
  const map<std::string, fragile> m{mine, "m"};
  EXPECT_THROW(static_cast<void>(m.set("k", {"worse"})), int);
  ok(m.set("k", {"bad"}));
  expect_thrown(m.put("k", {"good"}).get().status(), "A codec threw int");
  EXPECT_EQ(ok(m.get("k")).value_or(fragile{}).text, "good");
  absl::Status of_event;
  const subscription ears = m.on_change([&of_event](const auto& e) { of_event = e.status; });
  ok(m.set("k", {"bad"}));
  EXPECT_TRUE(absl::IsInternal(of_event));
  expect_logged({"A codec threw int", "A codec in a callback of 'm' threw int"});
}

TEST_F(throwing_callback, and_an_error_of_a_codec_do_not_deny_a_command) {
  ok(map<>{mine, "m"}.set("k", "text"));
  const map<std::string, int> m{mine, "m"};
  EXPECT_EQ(certainty_of(m.get("k").get().status()), certainty::not_done);
  EXPECT_EQ(certainty_of(m.put("k", 1).get().status()), certainty::unknown);
  ok(value<>{mine, "v"}.set("text"));
  EXPECT_EQ(certainty_of(value<int>{mine, "v"}.get_and_set(1).get().status()), certainty::unknown);
  ok(queue<>{mine, "q"}.offer("text"));
  EXPECT_EQ(certainty_of(queue<int>{mine, "q"}.poll().get().status()), certainty::not_done);
  EXPECT_EQ(ok(queue<>{mine, "q"}.size()), 1U) << "the command was undone";
}

TEST_F(throwing_callback, leaves_a_local_replica_usable) {
  const counter n{mine, "n"};
  mine->query({}, std::string{until_events_are_handled}, consistency::atomic, throw_int);
  expect_logged({"A completion threw int"});
  subscription ears = n.on_change([](const auto&) { throw std::bad_alloc{}; });
  EXPECT_THROW(static_cast<void>(n.set(1)), std::bad_alloc);
  ears.cancel();
  EXPECT_EQ(ok(n.increment_and_get()), 2);
}

}  // namespace
}  // namespace atomix
