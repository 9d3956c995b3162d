// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/side_commands.hpp"

#include "sim/guest/roles/start/node_setup.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace atomix::guest {

namespace {

// Since when the setup or check of a node is due, through all its lives.
using due_clocks = std::map<std::pair<std::size_t, sim::guest_phase>, limit_clock>;

}  // namespace

const char* side_commands::add_action(const std::string& name) {
  const auto found = of_.role.options.actions.find(name);
  if (found == of_.role.options.actions.end()) return "has no such action";
  if (!is_up()) return "was not ready";
  if (std::ranges::contains(running_, name, &command::name)) return "still ran that action";
  running_.push_back({purpose::action, name, found->second});
  return nullptr;
}

// The check waits for the node's last actions.
void side_commands::start_due() {
  const sim::guest_stage& stage = of_.link.stage;
  if (running_.empty() && stage.is_setup_due(of_.link.node) && now() >= next_setup_at_ && is_up())
    running_.push_back({purpose::setup, "setup", of_.role.options.setup});
  if (running_.empty() && stage.is_check_due(of_.link.node) && !of_.role.options.check.empty()
      && is_up())
    running_.push_back({purpose::check, "check", of_.role.options.check});
  for (command& each : running_)
    if (!each.started) each.started.emplace(of_, judge_, each.name, each.text);
}

void side_commands::collect() {
  // Those that are killed because the guest has ended say nothing.
  if (running_.empty() || !is_up()) return;
  for (command& each : running_) {
    if (each.kind == purpose::action && each.started
        && each.started->has_run_for(of_.role.options.action_timeout))
      each.started->kill();
  }
  running_.remove_if([this](const command& each) {
    const std::optional<int> status = each.started ? each.started->status() : std::nullopt;
    if (each.started && status) on_end(each.kind, *each.started, *status);
    return status.has_value();
  });
}

void side_commands::on_end(purpose kind, const side_command& one, int status) {
  const output_tail tail = one.finish();
  const std::string words = one.was_killed() ? "is killed after " + words_of(action_limit, of_.role)
                                             : words_of_status(status);
  of_.node.log(absl::StrCat(one.name(), " ", words));
  const std::string failure = absl::StrCat(words, ".", tail.text());
  if (is_missing_command(status)) {
    const char* const subject = kind == purpose::action ? "its action " : "its ";
    return judge_.fail_briefly(
        sim::guest_start_check, absl::StrCat(subject, one.name(), " ", failure));
  }
  if (kind == purpose::action) {
    ++counts_[status == 0 ? "actions that succeeded" : "actions that failed"];
    if (status != 0) on_failed_action(one, words);
    return;
  }
  const bool is_setup = kind == purpose::setup;
  if (status == 0) {
    return of_.link.stage.reach(
        of_.link.node, is_setup ? sim::guest_phase::set_up : sim::guest_phase::settled);
  }
  const auto ending = judge_.on_failed_side_command(status, one.began());
  if (!ending) return;
  const std::string shown = ending->has_output ? words + "." + ending->report : failure;
  if (!is_setup) return judge_.fail_briefly(claim_of_checks, "its check " + shown, ending->place);
  last_failure_ = " The last attempt " + shown;
  place_of_failure_ = ending->place;
  next_setup_at_ = now() + sim::second;
}

void side_commands::on_failed_action(const side_command& one, const std::string& words) const {
  if (of_.link.stage.shared<sim::fault_history>().explains_wait(one.began(), now())) return;
  of_.link.parts.system.on_warning(
      absl::Substitute(
          "without a fault to explain it, the action $0 $1. The trace shows its output",
          one.name(),
          words));
}

void side_commands::check_progress() {
  sim::guest_stage& stage = of_.link.stage;
  const std::size_t node = of_.link.node;
  const bool is_setup = stage.is_setup_due(node);
  if (!is_setup && !stage.is_check_due(node)) return;
  if (!is_setup && of_.role.options.check.empty() && (running_.empty() || !is_up()))
    return stage.reach(node, sim::guest_phase::settled);
  stage.note_wait(now());
  // The last actions have their own limit.
  if (!is_setup && is_up() && std::ranges::contains(running_, purpose::action, &command::kind))
    return;
  const limit_clock& clock =
      stage.shared<due_clocks>().try_emplace({node, stage.phase_of(node)}, of_.link).first->second;
  const time_limit& limit = is_setup ? setup_limit : check_limit;
  if (!clock.has_passed(of_.role.options.*limit.value)) return;
  const char* const claim = is_setup ? sim::guest_start_check : claim_of_checks;
  const char* const what = is_setup ? "its setup has not succeeded" : "its check has not ended";
  const std::string overdue = absl::StrCat(what, " within ", words_of(limit, of_.role), ".");
  if (!is_up()) {
    return judge_.fail(
        claim, overdue + " It runs only while the node's command runs and is ready.", what);
  }
  is_setup && !last_failure_.empty()
      ? judge_.fail_briefly(claim, overdue + last_failure_, place_of_failure_)
      : judge_.fail_briefly(claim, overdue + of_.log.text_of_commands(), place_of_line(what));
}

std::map<std::string, std::uint64_t> side_commands::take_counts() {
  return std::exchange(counts_, {});
}

}  // namespace atomix::guest
