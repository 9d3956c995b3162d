// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/checkpoints/checkpoint.hpp"

#include "sim/run/scenario/scenario_file.hpp"
#include "sim/world/nodes/guest_stage.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <utility>

namespace atomix::testing {

checkpoint::checkpoint(
    runner& runs, const run_beginning& beginning, std::chrono::milliseconds hang_limit)
    : about_(runs.about()) {
  auto [ours, theirs] = local_socket::make_pair();
  if (!ours.is_open() || status_ == nullptr) return;
  requests_ = std::move(ours);
  trunk_ = sim::fork_child();
  if (trunk_ != 0) return;
  runs.follow_places(sim::place_learning::events, false);
  become_trunk(runs, beginning, hang_limit, std::move(theirs), *status_);
}

// A trunk that ends by itself reaps its guests, so that their processor time is counted.
checkpoint::~checkpoint() {
  if (trunk_ <= 0) return;
  requests_.shut_down();
  if (status_->now == trunk_status::phase::running) ::kill(trunk_, SIGKILL);
  TEMP_FAILURE_RETRY(::waitpid(trunk_, nullptr, 0));
}

std::optional<run_outcome> checkpoint::run(const sim::scenario& whole) const {
  auto [ours, theirs] = local_socket::make_pair();
  requests_.send_socket(std::move(theirs));
  ours.send(sim::to_json({whole, {}, {}, {}}, about_));
  std::optional<std::string> answer = ours.receive();
  if (!answer) return std::nullopt;
  run_outcome outcome = outcome_of({std::move(answer), {}, 0, {}});
  // The fork may be the cause, so only a run from the start can tell.
  if (outcome.found.property == sim::guest_tracing_check) return std::nullopt;
  outcome.is_branch = true;
  return outcome;
}

std::string checkpoint::refusal() const {
  if (status_ == nullptr || status_->now != trunk_status::phase::refused) return {};
  return status_->refusal.data();
}

std::chrono::milliseconds checkpoint::cpu_time() const {
  return std::chrono::milliseconds{status_ == nullptr ? 0 : status_->cpu_ms.load()};
}

}  // namespace atomix::testing
