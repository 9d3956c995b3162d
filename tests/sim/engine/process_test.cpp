// SPDX-License-Identifier: Apache-2.0
// The scheduler under actors that know nothing of it.
#include "sim/world/engine/process.hpp"

#include "sim/world/engine/coordinator.hpp"

#include "resources/handle/alarm_clock.hpp"

#include <caf/all.hpp>

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace atomix::sim::process_test {
namespace {

using tick = caf::atom_constant<caf::atom("tick")>;
using ping = caf::atom_constant<caf::atom("ping")>;

int living = 0;

struct chatter_state {
  chatter_state() { ++living; }
  ~chatter_state() { --living; }
  prng rng{0};
  std::vector<caf::actor> friends;
  caf::actor self_too;  // a circle that only a thorough kill breaks
  std::uint64_t pings = 0;
};

caf::behavior chatter(caf::stateful_actor<chatter_state>* self, std::uint64_t seed) {
  self->state.rng = prng{seed};
  self->state.self_too = caf::actor{self};
  self->delayed_send(self, std::chrono::milliseconds{1}, tick::value);
  return {
      [=](tick) {
        auto& s = self->state;
        const std::uint64_t wait = s.rng.between(100, 5'000);
        self->delayed_send(self, std::chrono::microseconds{wait}, tick::value);
        if (s.friends.empty()) return;
        const std::size_t chosen = s.rng.below(s.friends.size());
        self->send(s.friends[chosen], ping::value, s.rng.next());
      },
      [=](ping, std::uint64_t more) {
        auto& s = self->state;
        ++s.pings;
        if (more % 4 != 0 && !s.friends.empty())
          self->send(s.friends[more % s.friends.size()], ping::value, more / 4);
      },
      [=](const caf::actor& other) { self->state.friends.push_back(other); },
  };
}

caf::behavior alarm_clock(
    caf::event_based_actor* self, std::uint64_t wait_ms, world* at, std::optional<sim_time>* rang) {
  self->delayed_send(self, std::chrono::milliseconds{wait_ms}, tick::value);
  return {[=](tick) { *rang = at->now(); }};
}

// An argument that nobody needs: without one CAF 0.17 touches an empty tuple.
caf::behavior restless(caf::event_based_actor* self, std::uint64_t) {
  self->send(self, tick::value);
  return {[=](tick) { self->send(self, tick::value); }};
}

void fill(process& p, std::uint64_t seed, std::size_t count) {
  std::vector<caf::actor> all;
  for (std::size_t i = 0; i < count; ++i)
    all.push_back(p.system().spawn(chatter, seed + i));
  for (const auto& one : all) {
    for (const auto& other : all)
      caf::anon_send(one, other);
  }
}

std::uint64_t run_chatters(std::uint64_t seed) {
  world at{seed};
  process one{at, "one", local_clock{5 * second, 1'010'000}};
  process two{at, "two", local_clock{7 * second, 990'000}};
  fill(one, seed, 8);
  fill(two, seed * 3, 8);
  at.run_until(2 * second);
  EXPECT_GT(at.actor_steps(), 5'000U);
  return at.trace().hash();
}

caf::behavior metronome(caf::event_based_actor* self, int* beats) {
  self->delayed_send(self, std::chrono::milliseconds{1}, tick::value);
  return {[=](tick) {
    ++*beats;
    self->delayed_send(self, std::chrono::milliseconds{1}, tick::value);
  }};
}

// Otherwise an applier falls ever further behind its log, and checks of promptness blame it.
TEST(process, a_starved_actor_keeps_half_of_its_speed) {
  int beats = 0;
  world at{1};
  process one{at, "one", local_clock{0, 1'000'000}};
  const caf::actor late = one.system().spawn(metronome, &beats);
  const auto& spawned =
      dynamic_cast<caf::local_actor&>(*caf::actor_cast<caf::abstract_actor*>(late));
  coordinator::of(one.system()).starve({spawned.name(), 64 * millisecond, prng{1}});
  at.run_until(10 * second);
  EXPECT_GT(beats, 4'500);
  EXPECT_LT(beats, 6'000);
}

TEST(process, the_same_seed_gives_the_same_trace) {
  const std::uint64_t once = run_chatters(1);
  EXPECT_EQ(once, run_chatters(1));
  EXPECT_NE(once, run_chatters(2));
  EXPECT_EQ(living, 0) << "actors outlived their process";
}

TEST(process, a_kill_ends_everything_at_once_and_leaves_nothing) {
  world at{3};
  auto doomed = std::make_unique<process>(at, "doomed", local_clock{});
  fill(*doomed, 1, 5);
  at.run_until(100 * millisecond);
  for (int i = 0; i < 7; ++i)
    at.step();
  EXPECT_EQ(living, 5);
  doomed->kill();
  EXPECT_EQ(living, 0);
  const std::uint64_t steps = at.actor_steps();
  at.run_until(1 * second);
  EXPECT_EQ(at.actor_steps(), steps);
  doomed.reset();
}

caf::behavior impatient(caf::event_based_actor* self, world* at, bool* inside) {
  self->send(self, tick::value);
  return {[=](tick) {
    *inside = true;
    at->after_actor_steps(1, [] {});
    *inside = false;
    self->send(self, tick::value);
  }};
}

// The earlier of two was carried out at once then, and the actor that asked for the second could be
// one of those that the first destroys.
TEST(process, a_kill_frees_an_actor_that_a_discarded_event_wakes) {
  world w{1};
  process p{w, "p", {}};
  const auto actor =
      caf::actor_cast<caf::weak_actor_ptr>(p.system().spawn(chatter, std::uint64_t{1}));
  w.run_until(10 * millisecond);
  std::shared_ptr<void> wakes_when_destroyed{
      nullptr, [&](void*) { caf::anon_send(caf::actor_cast<caf::actor>(actor), tick::value); }};
  w.pause(p.id());
  w.at(w.now(), p.id(), [held = std::move(wakes_when_destroyed)] {});
  w.run_until(20 * millisecond);
  ASSERT_TRUE(actor.lock());
  p.kill();
  EXPECT_FALSE(actor.lock());
}

TEST(process, an_actor_that_runs_is_not_interrupted) {
  world at{6};
  process one{at, "one", local_clock{}};
  bool inside = false;
  bool interrupted = false;
  one.system().spawn(impatient, &at, &inside);
  at.after_actor_steps(5, [&] {
    EXPECT_FALSE(inside);
    interrupted = true;
  });
  for (int i = 0; i < 4; ++i)
    at.step();
  EXPECT_FALSE(interrupted);
  for (int i = 0; i < 2; ++i)
    at.step();
  EXPECT_TRUE(interrupted);
}

TEST(process, time_runs_at_the_speed_of_the_machine) {
  world at{4};
  process fast{at, "fast", local_clock{0, 1'250'000}};
  std::optional<sim_time> rang;
  fast.system().spawn(alarm_clock, std::uint64_t{500}, &at, &rang);
  at.run_until(1 * second);
  EXPECT_EQ(rang, 400 * millisecond);
}

TEST(process, a_pause_holds_timers_and_messages_until_it_ends) {
  world at{5};
  process sleeper{at, "sleeper", local_clock{}};
  std::optional<sim_time> rang;
  sleeper.system().spawn(alarm_clock, std::uint64_t{10}, &at, &rang);
  at.run_until(1 * millisecond);
  at.pause(sleeper.id());
  at.run_until(300 * millisecond);
  EXPECT_FALSE(rang);
  at.unpause(sleeper.id());
  at.run_until(1 * second);
  EXPECT_EQ(rang, 300 * millisecond);
}

TEST(process, a_stall_holds_actors_but_not_the_timer_even_across_a_pause) {
  world at{5};
  process stalled{at, "stalled", local_clock{7 * second, 500'000}};
  std::optional<sim_time> rang;
  std::optional<sim_time> timer_rang;
  stalled.system().spawn(alarm_clock, std::uint64_t{10}, &at, &rang);
  stalled.timer()->call_at(7'050, [&] { timer_rang = at.now(); });
  at.run_until(1 * millisecond);
  at.stall(stalled.id());
  at.pause(stalled.id());
  at.run_until(50 * millisecond);
  at.unpause(stalled.id());
  at.run_until(300 * millisecond);
  EXPECT_EQ(timer_rang, 100 * millisecond);
  EXPECT_FALSE(rang);
  EXPECT_TRUE(at.is_behind(stalled.id()));
  at.unstall(stalled.id());
  at.run_until(1 * second);
  EXPECT_EQ(rang, 300 * millisecond);
  EXPECT_FALSE(at.is_behind(stalled.id()));
}

TEST(world, events_held_by_a_pause_precede_those_due_at_its_end) {
  world at{5};
  const process_id sleeper = at.add_process("sleeper");
  std::vector<int> heard;
  at.at(2 * millisecond, sleeper, [&] { heard.push_back(1); });
  at.at(3 * millisecond, sleeper, [&] { heard.push_back(2); });
  at.pause(sleeper);
  at.at(9 * millisecond, process_id{}, [&] { at.unpause(sleeper); });
  at.at(9 * millisecond, sleeper, [&] { heard.push_back(3); });
  at.run_until(9 * millisecond);
  EXPECT_EQ(heard, (std::vector{1, 2, 3}));
}

TEST(process, the_clock_of_a_frozen_machine_goes_on_from_where_it_stood) {
  world at{5};
  process frozen{at, "frozen", local_clock{}};
  std::optional<sim_time> rang;
  frozen.system().spawn(alarm_clock, std::uint64_t{10}, &at, &rang);
  at.run_until(4 * millisecond);
  at.pause(frozen.id());
  at.run_until(300 * millisecond);
  frozen.hold_clock(4 * millisecond);
  at.unpause(frozen.id());
  at.run_until(1 * second);
  EXPECT_EQ(rang, 306 * millisecond);
}

TEST(world, actors_that_never_rest_are_noticed) {
  world at{6};
  process busy{at, "busy", local_clock{}};
  busy.system().spawn(restless, std::uint64_t{1});
  at.run_until(1 * second);
  EXPECT_TRUE(at.stuck());
}

TEST(world, a_crash_may_come_between_two_steps) {
  world at{7};
  process busy{at, "busy", local_clock{}};
  fill(busy, 1, 3);
  std::uint64_t at_step = 0;
  at.after_actor_steps(5, [&] { at_step = at.actor_steps(); });
  at.run_until(1 * second);
  EXPECT_EQ(at_step, 5U);
}

}  // namespace
}  // namespace atomix::sim::process_test
