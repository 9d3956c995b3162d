// SPDX-License-Identifier: Apache-2.0
// The callback thread runs the event loop, and no callback can keep it from running.
#include "actors/runtime/shared_loop.hpp"

#include "actors/runtime/callback_thread.hpp"
#include "actors/runtime/reactor.hpp"

#include "resources/handle/future.hpp"

#include <caf/all.hpp>

#include <asio/post.hpp>
#include <gtest/gtest.h>

#include <future>
#include <thread>

namespace atomix::actors {
namespace {

using namespace std::chrono_literals;

/// With this timeout the watchdog cannot hide a lost wake-up.
constexpr auto no_watchdog = 1h;

bool completes(const promise<void>& done) {
  return done.get_future().get_for(30s).has_value();
}

std::function<void()> completing(const promise<void>& done) {
  return [done] {
    done.set(absl::OkStatus());
  };
}

class loop_with_callbacks {
 public:
  explicit loop_with_callbacks(std::chrono::nanoseconds timeout)
      : sharing_(std::make_shared<shared_loop>(timeout)) {
    const promise<void> started;
    in_loop(completing(started));
    EXPECT_TRUE(completes(started));
  }
  ~loop_with_callbacks() {
    stop();
    callbacks_.finish();
  }

  void stop() {
    if (!own_thread_.joinable()) return;
    reactor_->request_stop();
    own_thread_.join();
  }
  void in_loop(std::function<void()> task) { asio::post(loop_, std::move(task)); }
  void in_callback(std::function<void()> task) { callbacks_.post(std::move(task)); }

  /// Goes back and forth between loop and callback while `goes_on`, a callback, returns true.
  /// Its argument says whether the callback thread has run the loop.
  void alternate(const std::function<bool(bool)>& goes_on) {
    in_loop([this, goes_on] {
      EXPECT_TRUE(sharing_->is_here());
      ++turns_;
      in_callback(
          std::bind_front(&loop_with_callbacks::answer, this, goes_on, callbacks_.is_here()));
    });
  }
  /// Calls `task` as a callback once the loop is shared, and waits for it.
  void when_shared(const std::function<void()>& task) {
    const promise<void> done;
    alternate([task, done](bool is_shared) {
      if (!is_shared) return true;
      task();
      done.set(absl::OkStatus());
      return false;
    });
    EXPECT_TRUE(completes(done));
  }
  /// Requires: `stop` has returned.
  [[nodiscard]] int turns() const { return turns_; }

 private:
  void answer(const std::function<bool(bool)>& goes_on, bool is_shared) {
    EXPECT_FALSE(sharing_->is_here());
    EXPECT_TRUE(callbacks_.is_here());
    if (goes_on(is_shared)) alternate(goes_on);
  }
  void live() {
    caf::actor_system_config config;
    config.set("scheduler.policy", caf::atom("testing"));
    config.module_factories.push_back([this](caf::actor_system& s) -> caf::actor_system::module* {
      return reactor_ = new reactor(s, loop_);
    });
    caf::actor_system system{config};
    system.await_actors_before_shutdown(false);
    sharing_->run(*reactor_);
  }

  asio::io_context loop_{1};
  reactor* reactor_ = nullptr;
  int turns_ = 0;
  const std::shared_ptr<shared_loop> sharing_;
  callback_thread callbacks_{sharing_};
  std::thread own_thread_{&loop_with_callbacks::live, this};
};

TEST(shared_loop, stops_while_the_callback_thread_runs_it) {
  loop_with_callbacks both{no_watchdog};
  both.when_shared([] {});
  both.stop();
  const promise<void> later;
  both.in_callback(completing(later));
  EXPECT_TRUE(completes(later));
}

TEST(shared_loop, is_never_shared_with_a_zero_timeout) {
  int left = 1'000;
  const promise<void> done;
  loop_with_callbacks both{0ms};
  both.alternate([&](bool is_shared) {
    EXPECT_FALSE(is_shared);
    if (--left == 0) done.set(absl::OkStatus());
    return left > 0;
  });
  EXPECT_TRUE(completes(done));
}

TEST(shared_loop, goes_on_at_once_when_a_callback_waits_for_a_future) {
  loop_with_callbacks both{no_watchdog};
  both.when_shared([&] {
    const promise<void> ran;
    both.in_loop(completing(ran));
    EXPECT_TRUE(completes(ran));
  });
}

TEST(shared_loop, goes_on_when_a_callback_waits_for_anything_else) {
  std::promise<void> ran;
  const std::future<void> has_run = ran.get_future();
  loop_with_callbacks both{1ms};
  both.when_shared([&] {
    both.in_loop([&] { ran.set_value(); });
    EXPECT_EQ(has_run.wait_for(10s), std::future_status::ready);
  });
  both.when_shared([] {});
}

TEST(shared_loop, goes_on_when_callbacks_never_run_out) {
  const promise<void> ran;
  std::function<void()> again;
  loop_with_callbacks both{1ms};
  again = [&] {
    if (!ran.get_future().is_ready()) both.in_callback(again);
  };
  both.when_shared([&] {
    both.in_loop(completing(ran));
    again();
  });
  EXPECT_TRUE(completes(ran));
  ran.set(absl::OkStatus());
}

// Each comes just when the callback thread goes back to the loop.
TEST(shared_loop, wakes_for_each_callback_of_another_thread) {
  loop_with_callbacks both{no_watchdog};
  both.when_shared([] {});
  for (int i = 0; i < 5'000; ++i) {
    const promise<void> ran;
    both.in_callback(completing(ran));
    ASSERT_TRUE(completes(ran)) << "in round " << i;
  }
}

// The watchdog expires at about the time when the loop changes hands, and the stop comes in
// between.
TEST(shared_loop, loses_no_callback_in_a_race_with_the_watchdog) {
  for (int round = 1; round <= 50; ++round) {
    int answers = 0;
    const promise<void> enough;
    auto both = std::make_unique<loop_with_callbacks>(round * 300ns);
    both->alternate([&](bool) {
      if (++answers == 100) enough.set(absl::OkStatus());
      return true;
    });
    ASSERT_TRUE(completes(enough));
    both->stop();
    const int turns = both->turns();
    both.reset();
    EXPECT_EQ(answers, turns);
  }
}

}  // namespace
}  // namespace atomix::actors
