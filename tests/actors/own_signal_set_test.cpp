// SPDX-License-Identifier: Apache-2.0
// A program with an Asio of its own, whose signal set stands beside `atomix::run`.
#include "actors/run.hpp"

#include <asio/io_context.hpp>
#include <asio/signal_set.hpp>
#include <gtest/gtest.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <future>
#include <optional>

#include "tests/real_time.hpp"

#ifdef asio
#error "This test must not use the library's copy of Asio."
#endif

namespace atomix::own_signal_set_test {
namespace {

auto handler_of(int signal) {
  struct sigaction action{};
  ::sigaction(signal, nullptr, &action);
  return action.sa_handler;
}

class users_set {
 public:
  explicit users_set(int signal) : signals_(loop_, signal) {}

  /// How many signals the set has heard. Waits for the first one.
  int heard() {
    int count = 0;
    const auto on_signal = [&count](const std::error_code& error, int) {
      count += error ? 0 : 1;
    };
    signals_.async_wait(on_signal);
    loop_.restart();
    loop_.run_one_for(long_enough);
    signals_.async_wait(on_signal);
    loop_.restart();
    loop_.poll();
    signals_.cancel();
    loop_.restart();
    loop_.run();
    return count;
  }

 private:
  asio::io_context loop_;
  asio::signal_set signals_;
};

/// A program that waits for a stop request, on a thread of its own.
class waiting_program {
 public:
  waiting_program() { started_.get_future().wait(); }
  waiting_program(const waiting_program&) = delete;
  waiting_program& operator=(const waiting_program&) = delete;
  // NOLINTNEXTLINE(bugprone-exception-escape): an exception ends the test
  ~waiting_program() { stop_.set(absl::OkStatus()); }

  [[nodiscard]] bool ends() {
    return result_.wait_for(long_enough) == std::future_status::ready && result_.get().ok();
  }

 private:
  task<absl::Status> wait_for_stop(context& c) {
    started_.set_value();
    co_return co_await c.stop_requested();
  }

  std::promise<void> started_;
  promise<void> stop_;
  std::future<absl::Status> result_ = std::async(std::launch::async, [this] {
    return run({.stop = stop_.get_future(), .without_cluster = true}, [this](context& c) {
      return wait_for_stop(c);
    });
  });
};

struct own_signal_set : testing::TestWithParam<int> {
  static void send() { ::kill(::getpid(), GetParam()); }
  [[nodiscard]] static bool gets_handler(void (*wanted)(int)) {
    return wait_until([wanted] { return handler_of(GetParam()) == wanted; });
  }
};

TEST_P(own_signal_set, made_before_run_hears_the_signal_during_and_after_it) {
  users_set set{GetParam()};
  waiting_program program;
  send();
  EXPECT_TRUE(program.ends());
  ASSERT_EQ(set.heard(), 1);
  send();
  EXPECT_EQ(set.heard(), 1);
}

TEST_P(own_signal_set, made_during_run_hears_the_signal_during_and_after_it) {
  waiting_program program;
  const auto of_run = handler_of(GetParam());
  users_set set{GetParam()};
  ASSERT_TRUE(gets_handler(of_run));
  send();
  EXPECT_TRUE(program.ends());
  ASSERT_EQ(set.heard(), 1);
  send();
  EXPECT_EQ(set.heard(), 1);
}

TEST_P(own_signal_set, destroyed_during_run_leaves_the_signal_to_run) {
  std::optional<users_set> set{GetParam()};
  waiting_program program;
  const auto of_run = handler_of(GetParam());
  set.reset();
  ASSERT_TRUE(gets_handler(of_run));
  send();
  EXPECT_TRUE(program.ends());
  EXPECT_EQ(handler_of(GetParam()), SIG_DFL);
}

TEST_P(own_signal_set, hears_one_signal_once_beside_two_programs) {
  users_set set{GetParam()};
  waiting_program first;
  waiting_program second;
  send();
  EXPECT_TRUE(first.ends());
  EXPECT_TRUE(second.ends());
  EXPECT_EQ(set.heard(), 1);
}

TEST_P(own_signal_set, is_the_only_handler_that_run_calls) {
  static std::atomic<int> calls = 0;
  std::signal(GetParam(), [](int) { ++calls; });
  waiting_program program;
  send();
  EXPECT_TRUE(program.ends());
  EXPECT_EQ(calls, 0);
  EXPECT_EQ(handler_of(GetParam()), SIG_DFL);
}

INSTANTIATE_TEST_SUITE_P(signals, own_signal_set, testing::Values(SIGINT, SIGTERM));

}  // namespace
}  // namespace atomix::own_signal_set_test
