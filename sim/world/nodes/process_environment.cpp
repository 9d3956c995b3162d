// SPDX-License-Identifier: Apache-2.0
#include "sim/world/nodes/process_environment.hpp"

#include "raft/base/crc32c.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

constexpr const char* real_call_check = "nodes stay in the simulator";

}  // namespace

process_environment::process_environment(
    const process_parts& parts,
    const process_program& program,
    const process& owner,
    sim_time time_of_day_ns,
    std::function<void(const std::string&, bool)> on_tag)
    : parts_(parts),
      program_(program),
      owner_(owner),
      day_ahead_(time_of_day_ns - owner.clock().local(parts.world.now())),
      on_tag_(std::move(on_tag)),
      rng_(parts.world.rng_of_life(owner.id(), "standard library")) {}

void process_environment::when_unblocked(std::function<void()> act) {
  world& w = parts_.world;
  const sim_time due = w.now_for_actor();
  held_back_.emplace_back(due, std::move(act));
  if (due == w.now()) return release_held_back();
  w.at(due, owner_.id(), [this, due] { release_up_to(due); });
}

void process_environment::release_up_to(sim_time due) {
  while (!held_back_.empty() && held_back_.front().first <= due) {
    const std::function<void()> act = std::move(held_back_.front().second);
    held_back_.pop_front();
    act();
  }
}

// A call must not seem shorter than it was. So its outcome is recorded after the blocking calls
// before it, and stays unknown if the process dies meanwhile.
observed process_environment::begin_call(
    std::string_view object, const std::string& f, const checker::value& argument) {
  return observed{[&w = parts_.world,
                   id = owner_.id(),
                   call = parts_.system.begin_call(host_name(), object, f, argument)](
                      bool happened, checker::value result) mutable {
    auto end = [call = std::move(call), happened, result = std::move(result)]() mutable {
      happened ? call.returned(std::move(result)) : call.failed();
    };
    if (w.now_for_actor() == w.now()) return end();
    w.at(w.now_for_actor(), id, std::move(end));
  }};
}

void process_environment::on_sometimes(std::string_view claim, bool holds) {
  parts_.system.on_sometimes(claim, holds);
}

// In half of the runs a rare path is never taken. In the others, all nodes take it with the same
// probability.
bool process_environment::rarely(std::string_view name) {
  world& w = parts_.world;
  auto found = rare_paths_.find(name);
  if (found == rare_paths_.end()) {
    const std::string purpose = "rarely " + std::string{name};
    prng of_run = w.rng_for(purpose);
    const std::uint64_t one_in = of_run.chance(1, 2) ? 0 : std::uint64_t{4} << of_run.below(5);
    found = rare_paths_.emplace(name, rare_path{one_in, w.rng_of_life(owner_.id(), purpose)}).first;
  }
  rare_path& path = found->second;
  if (is_healed_ || path.one_in == 0 || !path.rng.chance(1, path.one_in)) return false;
  w.note(trace_kind::log, owner_.id(), crc32c(name), [&] {
    return "takes the rare path '" + visible(name) + "'";
  });
  return true;
}

sim_time process_environment::monotonic_ns() const {
  return owner_.clock().local(parts_.world.now_for_actor()) + skipped_;
}

void process_environment::skip_time(sim_duration length) {
  skipped_ += std::min(length, standard_time_max - skipped_);
}

void process_environment::on_clock_read() {
  constexpr std::uint64_t free_reads = 10'000;
  const sim_time now = parts_.world.now_for_actor();
  if (std::exchange(last_read_at_, now) != now) reads_at_that_moment_ = 0;
  if (++reads_at_that_moment_ > free_reads) skip_time(10 * microsecond);
}

bool process_environment::on_real_call(const std::string& what, const std::string& stack) {
  if (has_ended_) return true;
  const std::string sentence = absl::StrCat(program_.name, " ", what, "\n", stack);
  if (program_.is_role) {
    parts_.findings.add(real_call_check, sentence, host_name());
  } else {
    parts_.system.on_warning(sentence);
  }
  return !program_.is_role;
}

bool process_environment::may_change_real_files() const {
  return has_ended_ || (link_ && link_->stage.nodes()[link_->node].has_command);
}

void process_environment::on_real_file(const std::string& what, const std::string& stack) {
  const std::string sentence = absl::StrCat(program_.name, " ", what, "\n", stack);
  parts_.findings.add(real_call_check, sentence, host_name());
}

}  // namespace atomix::sim
