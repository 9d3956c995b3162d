// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/start/start_rules.hpp"

#include "sim/guest/roles/network/guest_network.hpp"
#include "sim/world/nodes/fault_history.hpp"

#include <sys/wait.h>

#include <algorithm>

namespace atomix::guest {

std::optional<start_rules::dependency> start_rules::awaited() const {
  if (has_started(of_.link.node)) return std::nullopt;
  sim::guest_stage& stage = of_.link.stage;
  for (std::size_t node = 0; node < stage.nodes().size(); ++node) {
    const auto found = of_.role.options.depends_on.find(stage.nodes()[node].role);
    if (found == of_.role.options.depends_on.end()) continue;
    const std::string& condition = found->second;
    const bool is_met = condition == "completed" ? stage.shared<records>()[node].has_completed
                        : condition == "ready"   ? stage.phase_of(node) >= sim::guest_phase::ready
                                                 : has_started(node);
    if (!is_met) return dependency{node, condition};
  }
  return std::nullopt;
}

start_rules::start_rules(const guest_judge::subject& of) : of_(of) {
  for (const auto& [role, condition] : of_.role.options.depends_on)
    if (condition == "completed") of_.link.stage.shared<awaited_jobs>().roles.insert(role);
}

bool start_rules::is_server() const {
  sim::guest_stage& stage = of_.link.stage;
  if (!of_.role.options.strict
      || stage.shared<awaited_jobs>().roles.contains(stage.nodes()[of_.link.node].role))
    return false;
  return of_.role.options.server || !of_.role.options.health.command.empty()
         || guest_network::of(of_.link).stack_of(of_.link.node).has_listened();
}

// A server cannot complete, and neither can a node that the run still needs.
start_rules::fate start_rules::on_exit(int status) {
  const restart_policy& policy = of_.role.restart;
  if (status == 0 ? policy.after_success : own_.failures++ < policy.failures_max)
    return fate::restarts;
  const testing::command_options& options = of_.role.options;
  const bool is_listed =
      WIFEXITED(status) && std::ranges::contains(options.exit_codes, WEXITSTATUS(status));
  const bool is_needed =
      !(options.calls + options.setup + options.check).empty() || !of_.role.test_commands.empty();
  own_.has_completed =
      (is_listed || (status == 0 && !is_server())) && of_.log.has_printed_ready() && !is_needed;
  if (own_.has_completed && of_.link.stage.shared<sim::fault_history>().have_faults_begun()
      && of_.link.stage.nodes()[of_.link.node].has_faults) {
    of_.link.parts.system.on_warning(
        of_.node.name() + " has exited during the faults, and counts as a job that has completed. "
        "If it must keep running, give it a health check or server = true");
  }
  return own_.has_completed ? fate::completed : fate::stays_down;
}

}  // namespace atomix::guest
