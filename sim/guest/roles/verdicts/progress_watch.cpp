// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/verdicts/progress_watch.hpp"

#include "sim/guest/roles/start/first_starts.hpp"
#include "sim/guest/roles/start/node_setup.hpp"
#include "sim/world/record/marks.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::guest {

void progress_watch::check() {
  using enum sim::guest_phase;
  const std::optional<sim::sim_time> calm = stage_.calm_since();
  if (of_.log.is_ready() && !of_.node.stopping()) {
    judge_.on_ready();
    stage_.reach(of_.link.node, calm && !of_.calls && health_.has_recovered() ? recovered : ready);
  }
  if (stage_.phase_of(of_.link.node) == starting) check_start();
  if (calm) check_recovery(*calm);
  if (of_.link.program.after_faults) check_run_after_faults();
}

// A client cannot be ready before its servers are, and their own limits apply meanwhile. A node
// without calls counts as a client while its starts fail.
bool progress_watch::waits_for_server(sim::guest_phase phase) const {
  const auto is_failing = [this](std::size_t node) {
    return stage_.shared<guest_endings>()[node].is_failing_to_start;
  };
  const bool has_calls = !of_.role.options.calls.empty();
  for (std::size_t other = 0; other < stage_.nodes().size(); ++other) {
    if (stage_.nodes()[other].calls_a_second != 0 || stage_.phase_of(other) >= phase) continue;
    if (has_calls || (is_failing(of_.link.node) && !is_failing(other))) return true;
  }
  return false;
}

const guest_ending* progress_watch::failure_since(sim::sim_time since) const {
  const std::optional<guest_ending>& last = stage_.shared<guest_endings>()[of_.link.node].last;
  return last && last->at >= since ? &*last : nullptr;
}

void progress_watch::check_start() {
  std::optional<limit_clock>& clock = history_.start;
  // A node that is not ready has a limit of its own.
  const std::optional<start_rules::dependency> awaited = order_.awaited();
  if (!clock || faults_.after_held_ports(0) > clock->began()
      || (awaited ? stage_.phase_of(awaited->node) == sim::guest_phase::starting
                  : waits_for_server(sim::guest_phase::ready)))
    clock.emplace(of_.link);
  if (!clock->has_passed(of_.role.options.start_timeout)) return;
  const std::string within = " within " + words_of(start_limit, of_.role) + ".";
  if (awaited) {
    const std::string& other = stage_.nodes()[awaited->node].name;
    return fail_to_start(absl::StrCat("waits for ", other, ", which has not completed", within));
  }
  if (of_.log.has_printed_ready() && !of_.log.is_healthy())
    return fail_to_start("has not passed its health check" + within + health_.last_failure());
  fail_to_start(
      absl::StrCat(
          "has not printed '", visible(of_.role.options.ready), "'", within, judge_.stacks()));
}

void progress_watch::check_recovery(sim::sim_time calm) {
  using enum sim::guest_phase;
  const sim::guest_phase phase = stage_.phase_of(of_.link.node);
  const bool waits = of_.node.stopping() || waits_for_server(recovered)
                     || (phase == has_called && !stage_.have_all_reached(has_called));
  std::optional<limit_clock>& clock = history_.recovery;
  if (!clock || waits
      || std::max(faults_.after_held_ports(calm), stage_.progress_of(of_.link.node))
             > clock->began())
    clock.emplace(of_.link);
  if (waits || phase >= recovered) return;
  stage_.note_wait(now());
  if (!clock->has_passed(of_.role.options.recovery_timeout)) return;
  const guest_ending* const failure = failure_since(calm);
  if (failure != nullptr && faults_.is_damaged(of_.link.disk)) return give_up_damaged_node();
  const std::string start = words_of(recovery_limit, of_.role) + " after the faults, it ";
  if (failure != nullptr && stage_.shared<guest_endings>()[of_.link.node].is_failing_to_start) {
    const std::string sentence = absl::StrCat(start, failure->words, " at each start.");
    return judge_.fail_for(recovery_check, sentence, *failure);
  }
  if (!health_.last_failure().empty() && !(of_.calls && of_.log.is_ready())) {
    const char* const what = "fails its health check";
    return judge_.fail(
        recovery_check, absl::StrCat(start, what, ".", health_.last_failure()), what);
  }
  if (of_.calls && !of_.calls->lack().empty())
    return judge_.fail(sim::write_survival_check, absl::StrCat(start, of_.calls->lack(), "."));
  const char* const what = of_.log.is_ready() || history_.has_timed_out_after_faults
                               ? "has not answered its last calls with ok"
                               : "is not ready";
  judge_.fail(recovery_check, absl::StrCat(start, what, ".", judge_.stacks()), what);
}

void progress_watch::check_run_after_faults() {
  if (of_.guest == nullptr || of_.guest->status()) return;
  if (!stage_.have_all_reached(sim::guest_phase::recovered)) life_ = limit_clock{of_.link};
  stage_.note_wait(now());
  if (!life_.has_passed(of_.role.options.check_timeout)) return;
  judge_.fail(
      claim_of_checks,
      absl::StrCat(
          "its command has not ended within ",
          words_of(check_limit, of_.role),
          ".",
          judge_.stacks()));
}

void progress_watch::fail_to_start(std::string cause) {
  const std::string refused = of_.guest == nullptr ? "" : of_.guest->refused_change();
  if (!refused.empty() && of_.role.options.read_only) {
    absl::StrAppend(
        &cause,
        "\n    It could not write ",
        visible(refused),
        ", because the root is read-only. If it must, name that directory in volumes.");
  }
  const guest_ending* const failure = failure_since(0);
  guest_ending ending = failure != nullptr ? *failure : guest_ending{place_of_line("is not ready")};
  if (!faults_.has_crash_in_first_start())
    return judge_.fail_for(sim::guest_start_check, "before any fault, it " + cause, ending);
  ending.place.name.insert(0, "in a first start: ");
  ending.place.in_full.insert(0, "in a first start: ");
  judge_.fail_for(recovery_check, "after a crash in a first start, it " + cause, ending);
}

void progress_watch::give_up_damaged_node() {
  of_.link.parts.system.on_warning(of_.node.name() + " refuses to start with its damaged disk");
  stage_.reach(of_.link.node, sim::guest_phase::settled);
}

bool progress_watch::on_failure(int status) {
  constexpr int starts_max = 10;
  const std::size_t node = of_.link.node;
  const std::string words = words_of_status(status) + " at each start.";
  const bool was_never_ready =
      !of_.log.is_ready() && stage_.phase_of(node) == sim::guest_phase::starting;
  if (was_never_ready && stage_.shared<first_starts>().on_failure(stage_, node, status))
    fail_to_start(words);
  if (!stage_.calm_since()) return true;
  stage_.note_wait(now());
  if (++history_.failures_after_faults < starts_max) return true;
  if (faults_.is_damaged(of_.link.disk)) {
    give_up_damaged_node();
    return false;
  }
  // A node that gets ready before each failure has reached its phase, and `check` lets it be.
  const guest_ending* const failure = failure_since(0);
  if (failure != nullptr && history_.recovery
      && history_.recovery->has_passed(of_.role.options.recovery_timeout)) {
    judge_.fail_for(
        recovery_check,
        absl::StrCat(words_of(recovery_limit, of_.role), " after the faults, it ", words),
        *failure);
  }
  return true;
}

void progress_watch::on_last_exit(int status) {
  const std::string cause = absl::StrCat(
      words_of_status(status),
      ", and stays down, because its restart policy is \"",
      of_.role.options.restart,
      "\".",
      status == 0 ? " If it is a job that may end, set strict to false." : "");
  if (!faults_.have_faults_begun()) return fail_to_start(cause);
  if (faults_.is_damaged(of_.link.disk)) return give_up_damaged_node();
  const guest_ending* const failure = failure_since(now());
  judge_.fail_for(
      recovery_check,
      "it " + cause,
      failure != nullptr ? *failure : guest_ending{place_of_line("stays down")});
}

void progress_watch::on_timeout() {
  if (stage_.calm_since()) history_.has_timed_out_after_faults = true;
}

}  // namespace atomix::guest
