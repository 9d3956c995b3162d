// SPDX-License-Identifier: Apache-2.0
#include "sim/world/engine/program_environment.hpp"
#include "sim/world/engine/world.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace atomix::sim::blocked_process_test {
namespace {

/// A user's program whose step blocks for 100 ms.
class blocking_program final : public actor_runner, public program_environment {
 public:
  explicit blocking_program(world& w) : world_(w) {}

  void resume(caf::resumable* /*what*/) override { world_.block_for(100 * millisecond); }

  [[nodiscard]] sim_time monotonic_ns() const override { return world_.now(); }
  [[nodiscard]] sim_time time_of_day_ns() const override { return world_.now(); }
  void skip_time(sim_duration /*length*/) override {}
  void on_clock_read() override {}
  [[nodiscard]] std::uint64_t draw() override { return rng_.next(); }
  [[nodiscard]] prng& c_generator() override { return rng_; }
  bool on_real_call(const std::string& /*what*/, const std::string& /*stack*/) override {
    return false;
  }
  [[nodiscard]] bool may_change_real_files() const override { return true; }
  void on_real_file(const std::string& /*what*/, const std::string& /*stack*/) override {}

 private:
  world& world_;
  prng rng_{1};
};

TEST(blocked_process, costs_few_events_after_a_pause) {
  world w{1};
  blocking_program program{w};
  const process_id id = w.add_process("node");
  w.set_environment(id, program);
  w.make_runnable(id, program, nullptr);
  w.run_until(millisecond);
  w.pause(id);
  w.unpause(id);
  w.run_until(2 * millisecond);
  EXPECT_TRUE(w.is_behind(id));
  ASSERT_LT(w.events(), 10U);
  w.run_until(101 * millisecond);
  EXPECT_FALSE(w.is_behind(id));
}

TEST(blocked_process, costs_few_events_if_steps_cease_to_take_time) {
  struct idle_program final : actor_runner {
    void resume(caf::resumable* /*what*/) override {}
  } program;
  world w{1};
  const process_id id = w.add_process("client");
  w.set_step_time(millisecond);
  w.make_runnable(id, program, nullptr);
  w.run_until(0);
  w.stall(id);
  w.set_step_time(0);
  w.unstall(id);
  w.run_until(0);
  EXPECT_TRUE(w.is_behind(id));
  w.run_until(3 * millisecond);
  EXPECT_FALSE(w.is_behind(id));
  EXPECT_LT(w.events(), 1'000U);
}

}  // namespace
}  // namespace atomix::sim::blocked_process_test
