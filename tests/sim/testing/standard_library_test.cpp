// SPDX-License-Identifier: Apache-2.0
// Clocks, random numbers, threads, sleeps and sockets of the standard library in a user's node.
#include "sim/testing/testing.hpp"

#include "resources/counter/counter.hpp"

#include <absl/strings/match.h>
#include <absl/time/clock.h>
#include <gtest/gtest.h>
#include <pthread.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <condition_variable>
#include <cstdlib>
#include <future>
#include <map>
#include <mutex>
#include <random>
#include <semaphore>
#include <set>
#include <thread>

namespace atomix::standard_library_test {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;
using std::chrono::system_clock;

constexpr std::time_t year_2020 = 1'577'836'800;
constexpr std::time_t year_2021 = 1'609'459'200;

testing::options one_run(std::uint64_t seed = 1) {
  testing::options how;
  how.seed = seed;
  how.runs = 1;
  how.time = 5s;
  how.faults = "none";
  how.shrink_runs = 0;
  how.directory = "";
  return how;
}

task<absl::Status> act_once(context& c, std::function<void()> act) {
  act();
  co_return co_await c.stop_requested();
}

testing::result run_nodes(const program_function& main, std::size_t count, std::uint64_t seed) {
  const auto make = [&] {
    return testing::experiment{}.without_cluster().nodes("node", count, main);
  };
  return testing::run(make, one_run(seed));
}

testing::result run_in_node(const std::function<void()>& act, std::uint64_t seed = 1) {
  return run_nodes([&](context& c) { return act_once(c, act); }, 1, seed);
}

testing::result run_in_process(const std::function<void()>& act) {
  testing::options how = one_run();
  how.nodes = how.clients = 1;
  const auto make = [&] {
    return testing::experiment{}.process("old", [&](context& c) { return act_once(c, act); });
  };
  return testing::run(make, how);
}

// --- Clocks

using readings = std::map<std::string, std::chrono::nanoseconds>;

std::chrono::nanoseconds read_clock(clockid_t clock) {
  timespec now{};
  EXPECT_EQ(clock_gettime(clock, &now), 0);
  return std::chrono::seconds{now.tv_sec} + std::chrono::nanoseconds{now.tv_nsec};
}

readings read_all_clocks() {
  timeval day{};
  gettimeofday(&day, nullptr);
  timespec utc{};
  EXPECT_EQ(std::timespec_get(&utc, TIME_UTC), TIME_UTC);
  return {
      {"steady_clock", steady_clock::now().time_since_epoch()},
      {"system_clock", system_clock::now().time_since_epoch()},
      {"absl::Now", std::chrono::nanoseconds{absl::ToUnixNanos(absl::Now())}},
      {"CLOCK_BOOTTIME", read_clock(CLOCK_BOOTTIME)},
      {"CLOCK_MONOTONIC_COARSE", read_clock(CLOCK_MONOTONIC_COARSE)},
      {"gettimeofday", std::chrono::seconds{day.tv_sec}},
      {"timespec_get", std::chrono::seconds{utc.tv_sec}},
      {"time", std::chrono::seconds{std::time(nullptr)}}};
}

task<absl::Status> read_around_sleep(context& c, readings& before, readings& after) {
  before = read_all_clocks();
  co_await c.sleep(3s);
  after = read_all_clocks();
  co_return co_await c.stop_requested();
}

TEST(standard_library, clocks_follow_virtual_time) {
  readings before;
  readings after;
  const auto r = run_nodes([&](context& c) { return read_around_sleep(c, before, after); }, 1, 1);
  ASSERT_TRUE(r.ok()) << r;
  ASSERT_FALSE(after.empty());
  for (const auto& [clock, shown] : after) {
    EXPECT_GE(shown - before.at(clock), 3s) << clock;
    EXPECT_LE(shown - before.at(clock), 4s) << clock;
  }
  for (const char* clock : {"system_clock", "absl::Now", "gettimeofday", "timespec_get", "time"})
    EXPECT_LT(std::chrono::abs(before.at(clock) - std::chrono::seconds{year_2020}), 2s) << clock;
}

TEST(standard_library, the_test_and_cpu_clocks_have_real_time) {
  const auto before = read_clock(CLOCK_PROCESS_CPUTIME_ID);
  std::chrono::nanoseconds inside{};
  ASSERT_TRUE(run_in_node([&] { inside = read_clock(CLOCK_PROCESS_CPUTIME_ID); }).ok());
  EXPECT_GE(inside, before);
  EXPECT_LE(inside, read_clock(CLOCK_PROCESS_CPUTIME_ID));
  EXPECT_GT(std::time(nullptr), year_2021);
  EXPECT_GT(absl::ToTimeT(absl::Now()), year_2021);
}

TEST(standard_library, a_loop_that_waits_for_the_clock_ends) {
  std::uint64_t rounds = 0;
  const auto r = run_in_node([&] {
    const auto until = steady_clock::now() + 100ms;
    while (steady_clock::now() < until)
      ++rounds;
  });
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_GT(rounds, 10'000U);
}

// --- Random numbers

// NOLINTBEGIN(cert-msc50-cpp, cert-msc51-cpp): these calls are what is tested
std::vector<std::uint64_t> draw_from_all_sources() {
  std::vector<std::uint64_t> drawn(3);
  EXPECT_EQ(getrandom(drawn.data(), 7, 0), 7);
  EXPECT_EQ(getentropy(&drawn[1], 8), 0);
  EXPECT_EQ(syscall(SYS_getrandom, &drawn[2], 8L, 0), 8);
  drawn.push_back(std::random_device{}());
  drawn.push_back(static_cast<std::uint64_t>(std::rand()));
  drawn.push_back(static_cast<std::uint64_t>(random()));
#if __GLIBC_PREREQ(2, 36)
  drawn.push_back(arc4random());
  drawn.push_back(arc4random_uniform(1'000'000'000));
  arc4random_buf(&drawn.emplace_back(), 8);
#endif
  return drawn;
}

TEST(standard_library, srand_repeats_the_numbers_of_rand) {
  std::vector<int> drawn;
  const auto r = run_in_node([&] {
    for (const unsigned seed : {7U, 8U, 7U}) {
      std::srand(seed);
      drawn.push_back(std::rand());
    }
  });
  ASSERT_TRUE(r.ok()) << r;
  EXPECT_EQ(drawn.at(0), drawn.at(2));
  EXPECT_NE(drawn.at(0), drawn.at(1));
}
// NOLINTEND(cert-msc50-cpp, cert-msc51-cpp)

std::vector<std::uint64_t> drawn_by_two_nodes(std::uint64_t seed) {
  std::vector<std::uint64_t> all;
  const std::function<void()> draw = [&] {
    for (const std::uint64_t each : draw_from_all_sources())
      all.push_back(each);
  };
  EXPECT_TRUE(run_nodes([&](context& c) { return act_once(c, draw); }, 2, seed).ok());
  return all;
}

TEST(standard_library, random_numbers_follow_from_the_seed_and_the_node) {
  const auto first = drawn_by_two_nodes(1);
  ASSERT_FALSE(first.empty());
  EXPECT_EQ(first, drawn_by_two_nodes(1));
  std::set<std::uint64_t> different{first.begin(), first.end()};
  for (const std::uint64_t each : drawn_by_two_nodes(2))
    different.insert(each);
  EXPECT_EQ(different.size(), 2 * first.size());
  EXPECT_NE(draw_from_all_sources(), draw_from_all_sources());
}

// --- Calls that leave the simulator

struct real_call {
  const char* name;
  const char* words;
  void (*make)(std::chrono::milliseconds length);
  bool takes_time = true;
};

timespec after_now(clockid_t clock, std::chrono::nanoseconds length) {
  const auto until = read_clock(clock) + length;
  return {until / 1s, (until % 1s).count()};
}

void sleep_to_deadline(std::chrono::milliseconds length) {
  const timespec until = after_now(CLOCK_REALTIME, length);
  EXPECT_EQ(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, nullptr), 0);
}

template <class Clock>
void wait_for_condition(std::chrono::milliseconds length) {
  std::mutex mutex;
  std::unique_lock held{mutex};
  EXPECT_FALSE(
      std::condition_variable{}.wait_until(held, Clock::now() + length, [] { return false; }));
}

void wait_for_future(std::chrono::milliseconds length) {
  std::promise<int> never;
  EXPECT_EQ(never.get_future().wait_for(length), std::future_status::timeout);
}

void open_socket(std::chrono::milliseconds /*length*/) {
  const int opened = socket(AF_UNIX, SOCK_STREAM, 0);
  if (opened >= 0) close(opened);
}

std::vector<real_call> real_calls() {
  const char* const sleeps = "sleeps in real time";
  const char* const waits = "blocks its thread in a timed wait";
  return {
      {"thread", "starts a thread", [](auto) { std::thread{[] {}}.join(); }, false},
      {"async", "starts a thread", [](auto) { std::async([] {}).get(); }, false},
      {"socket", "opens a real socket", open_socket, false},
      {"sleep_for", sleeps, [](auto length) { std::this_thread::sleep_for(length); }},
      {"sleep_until",
       sleeps,
       [](auto length) { std::this_thread::sleep_until(system_clock::now() + length); }},
      {"usleep", sleeps, [](auto length) { usleep(static_cast<useconds_t>(length / 1us)); }},
      {"clock_nanosleep", sleeps, sleep_to_deadline},
      {"steady condition", waits, wait_for_condition<steady_clock>},
      {"system condition", waits, wait_for_condition<system_clock>},
      {"future", waits, wait_for_future},
      {"semaphore", waits, [](auto length) {
         EXPECT_FALSE(std::binary_semaphore{0}.try_acquire_for(length));
       }}};
}

TEST(standard_library, a_real_call_of_a_node_is_a_finding_and_does_not_block) {
  for (const real_call& each : real_calls()) {
    const auto r = run_in_node([&] { each.make(1h); });
    ASSERT_FALSE(r.ok()) << each.name;
    EXPECT_EQ(r.found->claim, "nodes stay in the simulator") << each.name << r;
    EXPECT_TRUE(absl::StrContains(r.found->sentence, each.words)) << each.name << r;
  }
}

TEST(standard_library, a_real_call_of_a_process_is_a_warning_and_goes_on) {
  for (const real_call& each : real_calls()) {
    const auto began = steady_clock::now();
    const auto r = run_in_process([&] { each.make(20ms); });
    EXPECT_TRUE(r.ok()) << each.name << r;
    EXPECT_GE(steady_clock::now() - began, each.takes_time ? 20ms : 0ms) << each.name;
    ASSERT_EQ(r.sums.warnings.size(), 1U) << each.name;
    EXPECT_TRUE(absl::StrContains(*r.sums.warnings.begin(), each.words)) << each.name;
  }
}

TEST(standard_library, a_process_gets_the_result_of_its_thread_before_the_deadline) {
  std::future_status waited = std::future_status::deferred;
  const auto r = run_in_process(
      [&] { waited = std::async(std::launch::async, [] { usleep(10'000); }).wait_for(1h); });
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_EQ(waited, std::future_status::ready);
}

TEST(standard_library, a_wait_without_an_end_returns_and_a_poll_is_no_finding) {
  const auto endless = run_in_node([] {
    std::promise<int> never;
    static_cast<void>(never.get_future().wait_until(steady_clock::time_point::max()));
    std::this_thread::sleep_until(system_clock::time_point::max());
  });
  EXPECT_FALSE(endless.ok());
  const auto polled = run_in_node([] { wait_for_future(0ms); });
  EXPECT_TRUE(polled.ok()) << polled;
}

[[gnu::noinline]] void back_off() {
  EXPECT_EQ(sleep(1'000), 0U);
}

TEST(standard_library, the_stack_begins_at_the_call_and_is_the_same_in_each_run) {
  const auto make = [] {
    return testing::experiment{}.without_cluster().nodes(
        "node", 1, [](context& c) { return act_once(c, back_off); });
  };
  testing::options how = one_run();
  how.shrink_runs = 20;
  const auto r = testing::check(make, how);
  ASSERT_FALSE(r.ok());
  const std::string& text = r.found->sentence;
  const std::size_t first_frame = text.find('\n');
  EXPECT_LT(text.find("back_off"), text.find('\n', first_frame + 1)) << text;
  EXPECT_FALSE(absl::StrContains(text, "0x") || absl::StrContains(text, "atomix::sim")) << text;
  EXPECT_EQ(testing::replay(make, r.repro).found.value().sentence, text);
}

task<absl::Status> count_in_cluster(context& c) {
  while (!c.stopping()) {
    static_cast<void>(co_await c.within(1s, c.get<counter>("count").add_and_get(1)));
    co_await c.sleep(std::chrono::milliseconds{50 + std::random_device{}() % 100});
  }
  co_return absl::OkStatus();
}

TEST(standard_library, sessions_make_no_real_call_and_runs_are_equal) {
  testing::options how = one_run();
  how.runs = 10;
  how.faults = "all";
  const auto make = [] {
    return testing::experiment{}
        .nodes("node", 2, count_in_cluster)
        .process("old", count_in_cluster);
  };
  const auto r = testing::check(make, how);
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_GT(r.sums.acknowledged, 0U);
  EXPECT_EQ(r.sums.warnings, std::set<std::string>{});
}

}  // namespace
}  // namespace atomix::standard_library_test
