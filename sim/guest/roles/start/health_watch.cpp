// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/start/health_watch.hpp"

#include "sim/guest/roles/start/node_setup.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>

namespace atomix::guest {

void health_watch::on_start() {
  started_at_ = now();
  has_passed_in_calm_ = false;
  plan_next();
}

// The first start has Docker's timing, because the order of starts may rely on it. Later, a long
// interval would only keep the node from its work.
void health_watch::plan_next() {
  const testing::command_options::health_check& health = of_.role.options.health;
  const bool is_young = std::chrono::nanoseconds{now() - started_at_} < health.start_period;
  std::chrono::nanoseconds wait = is_young ? health.start_interval : health.interval;
  if (of_.log.is_healthy() || of_.link.stage.phase_of(of_.link.node) != sim::guest_phase::starting)
    wait = std::min<std::chrono::nanoseconds>(wait, std::chrono::milliseconds{500});
  next_at_ = now() + to_size(wait.count());
}

void health_watch::advance() {
  const testing::command_options::health_check& health = of_.role.options.health;
  if (health.command.empty() || !of_.guest->is_main_command_alive() || of_.node.stopping()) return;
  if (probe_ && probe_->has_run_for(health.timeout)) probe_->kill();
  if (const std::optional<int> status = probe_ ? probe_->status() : std::nullopt;
      probe_ && status) {
    on_end(*probe_, *status);
    probe_.reset();
    plan_next();
  }
  const bool is_wanted = !of_.log.is_healthy() || (of_.link.stage.calm_since() && !has_recovered());
  if (!probe_ && is_wanted && now() >= next_at_)
    probe_.emplace(of_, judge_, "health", health.command);
}

void health_watch::on_end(const side_command& probe, int status) {
  const output_tail tail = probe.finish();
  const std::string words =
      probe.was_killed() ? "is killed after its timeout" : words_of_status(status);
  of_.node.log("health " + words);
  last_failure_ =
      status == 0
          ? ""
          : absl::StrCat(" The last health check ", words, ".", tail.is_empty() ? "" : tail.text());
  if (status != 0) return;
  of_.log.on_healthy();
  has_passed_in_calm_ = of_.link.stage.calm_since().value_or(now() + 1) <= probe.began();
  if (sim::node_places* const places = of_.link.stage.places_of(of_.link.node))
    places->on_line("(healthy)", of_.log.is_ready());
}

}  // namespace atomix::guest
