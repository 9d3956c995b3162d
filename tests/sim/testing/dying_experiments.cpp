// SPDX-License-Identifier: Apache-2.0
// Tests that die, for replay_test.py. The variable DEATH says how.
#include "sim/testing/rapidcheck.hpp"
#include "sim/testing/testing.hpp"

#include <gtest/gtest.h>
#include <poll.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <latch>
#include <mutex>
#include <stdexcept>
#include <string>
#include <thread>

namespace dying {

namespace simulated = atomix::testing;
using main_task = atomix::task<absl::Status>;

// ThreadSanitizer delivers signals at atomic operations.
std::atomic<bool> goes_on = true;

[[gnu::noinline]] int overflow_the_stack(int depth) {
  const std::array<volatile int, 64> frame{depth};
  return goes_on ? overflow_the_stack(depth + 1) + frame[0] : 0;
}

[[gnu::noinline]] void loop_for_ever() {
  while (goes_on) {
  }
}

[[gnu::noinline]] void wait_for_ever() {
  std::mutex mutex;
  std::unique_lock lock{mutex};
  std::condition_variable{}.wait(lock, [] { return !goes_on; });
}

[[gnu::noinline]] void sleep_for_ever() {
  while (goes_on)
    ::poll(nullptr, 0, 1);
}

void die() {
  const char* const given = std::getenv("DEATH");
  const std::string death = given == nullptr ? "" : given;
  std::fprintf(stderr, "dying in process %d\n", ::getpid());
  if (death == "overflow") std::exit(overflow_the_stack(0));
  if (death == "terminate") std::terminate();
  if (death == "exit") std::exit(0);
  if (death == "loop") loop_for_ever();
  if (death == "block") ::pause();
  if (death == "wait") wait_for_ever();
  if (death == "sleeps") sleep_for_ever();
  if (death == "expect") {
    ADD_FAILURE() << "an expectation in a run";
    return;
  }
  std::raise(std::stoi(death));
}

simulated::experiment with_a_server(const atomix::program_function& main) {
  return simulated::experiment{}.without_cluster().nodes("server", 1, main);
}

main_task die_soon(atomix::context& c) {
  co_await c.sleep(std::chrono::milliseconds{300});
  die();
  co_return co_await c.stop_requested();
}

simulated::experiment doomed() {
  return with_a_server(die_soon);
}

simulated::options from_seed(std::uint64_t seed) {
  return {.seed = seed, .runs = 3, .time = std::chrono::seconds{1}, .faults = "none"};
}

main_task poll_for_ever(atomix::context& c) {
  while (!c.stopping())
    co_await c.sleep({});
  co_return absl::OkStatus();
}

TEST(DISABLED_dying, by_polling) {
  simulated::options how = from_seed(41);
  how.time = std::chrono::hours{1};
  EXPECT_TRUE(simulated::check([] { return with_a_server(poll_for_ever); }, how).ok());
}

TEST(DISABLED_dying, in_check) {
  simulated::options how = from_seed(41);
  how.shrink_runs = 10;
  const auto r = simulated::check(doomed, how);
  ASSERT_TRUE(r.ok()) << r;
}

TEST(DISABLED_dying, in_run) {
  static_cast<void>(simulated::run(doomed, from_seed(41)));
}

TEST(DISABLED_dying, in_rapidcheck) {
  rc::check(
      [] { static_cast<void>(simulated::run(doomed, *simulated::plans(doomed, from_seed(1)))); });
}

TEST(DISABLED_dying, while_shrinking) {
  int started_runs = 0;
  const auto main = [&started_runs](atomix::context& c) -> main_task {
    if (++started_runs > 2) die();
    c.require(false, "it works");
    co_return absl::OkStatus();
  };
  static_cast<void>(simulated::check([&main] { return with_a_server(main); }, from_seed(41)));
}

TEST(DISABLED_dying, with_a_handler) {
  std::signal(SIGFPE, [](int) { ::_exit(77); });
  static_cast<void>(simulated::check(doomed, from_seed(41)));
}

TEST(DISABLED_dying, by_an_exception) {
  int made = 0;
  const auto make = [&made] {
    if (++made > 2) throw std::runtime_error("no experiment");
    return doomed();
  };
  static_cast<void>(simulated::check(make, from_seed(41)));
}

TEST(DISABLED_dying, beside_another_thread) {
  std::latch has_begun{1};
  const auto wait = [&has_begun](atomix::context&) -> main_task {
    has_begun.count_down();
    loop_for_ever();
    co_return absl::OkStatus();
  };
  const std::jthread other{[&wait] {
    static_cast<void>(simulated::check([&wait] { return with_a_server(wait); }, from_seed(7)));
  }};
  has_begun.wait();
  static_cast<void>(simulated::check(doomed, from_seed(41)));
}

}  // namespace dying
