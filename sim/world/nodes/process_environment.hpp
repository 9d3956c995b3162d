// SPDX-License-Identifier: Apache-2.0
/// \file The test as one life of a user's program sees it: it takes the program's calls, claims and
/// tags, and supplies the clocks and random numbers of the standard library.
#pragma once

#include "actors/program/program_observer.hpp"
#include "sim/world/engine/process.hpp"
#include "sim/world/engine/program_environment.hpp"
#include "sim/world/hosts/fault_target.hpp"
#include "sim/world/nodes/guest_stage.hpp"
#include "sim/world/nodes/process_parts.hpp"

#include <deque>
#include <functional>
#include <map>
#include <string>

namespace atomix::sim {

class process_environment final : public actors::program_observer, public program_environment {
 public:
  /// `time_of_day_ns` is the time of day now.
  process_environment(
      const process_parts& parts,
      const process_program& program,
      const process& owner,
      sim_time time_of_day_ns,
      std::function<void(const std::string& tag, bool is_set)> on_tag);

  void step_time_of_day(const clock_step& step) {
    day_ahead_ = step.is_back ? day_ahead_ - step.by : day_ahead_ + step.by;
  }
  /// Absent unless the process is a node.
  [[nodiscard]] const std::optional<guest_link>& link() const { return link_; }
  void set_link(const guest_link& link) { link_.emplace(link); }
  /// Makes `rarely` return false from now on.
  void heal() { is_healed_ = true; }
  /// Calls `act` when the blocking calls that the program has made so far have taken their time.
  /// All of these keep their order.
  void when_unblocked(std::function<void()> act);
  /// Calls `act` right after all that is held back. Unlike `when_unblocked`, it changes nothing in
  /// the run.
  void in_order(std::function<void()> act) {
    held_back_.empty() ? act()
                       : void(held_back_.emplace_back(held_back_.back().first, std::move(act)));
  }
  /// From now on only destructors run. A real crash would run none, so their calls are no
  /// violations.
  void end() { has_ended_ = true; }
  /// Runs at once all that `when_unblocked` still holds back. Call it when the program ends.
  void release_held_back() { release_up_to(~sim_time{0}); }

  [[nodiscard]] observed begin_call(
      std::string_view object, const std::string& f, const checker::value& argument) override;
  void on_tag(const std::string& tag, bool is_set) override { on_tag_(tag, is_set); }
  void on_sometimes(std::string_view claim, bool holds) override;
  [[nodiscard]] bool rarely(std::string_view name) override;
  void on_warning(const std::string& sentence) override { parts_.system.on_warning(sentence); }

  [[nodiscard]] sim_time monotonic_ns() const override;
  [[nodiscard]] sim_time time_of_day_ns() const override { return monotonic_ns() + day_ahead_; }
  void skip_time(sim_duration length) override;
  void on_clock_read() override;
  [[nodiscard]] std::uint64_t draw() override { return rng_.next(); }
  [[nodiscard]] prng& c_generator() override { return c_generator_; }
  bool on_real_call(const std::string& what, const std::string& stack) override;
  [[nodiscard]] bool may_change_real_files() const override;
  void on_real_file(const std::string& what, const std::string& stack) override;

 private:
  struct rare_path {
    std::uint64_t one_in = 0;  // 0: never in this run
    prng rng;
  };

  void release_up_to(sim_time due);
  [[nodiscard]] const std::string& host_name() const { return parts_.world.name_of(owner_.id()); }

  process_parts parts_;
  const process_program& program_;
  const process& owner_;
  sim_time day_ahead_;  // the time of day minus the monotonic clock
  std::function<void(const std::string&, bool)> on_tag_;
  prng rng_;
  prng c_generator_ = rng_.fork();
  sim_duration skipped_ = 0;
  sim_time last_read_at_ = 0;  // by the world's clock
  std::uint64_t reads_at_that_moment_ = 0;
  std::map<std::string, rare_path, std::less<>> rare_paths_;
  std::deque<std::pair<sim_time, std::function<void()>>> held_back_;
  std::optional<guest_link> link_;
  bool is_healed_ = false;
  bool has_ended_ = false;
};

}  // namespace atomix::sim
