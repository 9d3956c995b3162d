// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/sdk/test_runner.hpp"

#include "sim/guest/roles/start/node_setup.hpp"
#include "sim/world/record/escape.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <string>

namespace atomix::guest {

namespace {

std::string claim_of_test(const std::string& path) {
  return "the test command " + name_of_test(path) + " succeeds";
}

}  // namespace

test_runner::test_runner(const guest_judge::subject& of, guest_judge& judge, assertion_book& book)
    : of_(of), judge_(judge), book_(book) {
  for (const std::string& path : of_.role.test_commands) {
    if (kind_of_test(path)) {
      book_.require(claim_of_test(path));
      continue;
    }
    of_.link.parts.system.on_warning(
        absl::StrCat(
            visible(name_of_test(path)),
            " never runs. The name of a test command begins with one of ",
            absl::StrJoin(prefixes_of_tests, ", "),
            ", and that of another program with helper_"));
  }
}

bool test_runner::must_kill_drivers() const {
  return schedule_.kills_drivers()
         || (schedule_.is_draining() && waits_.for_drivers
             && waits_.for_drivers->has_passed(of_.role.options.test_timeout));
}

bool test_runner::advance() {
  // Those that are killed because the guest has ended say nothing.
  if (of_.role.test_commands.empty() || !is_up(of_)) return false;
  bool has_acted = false;
  for (running_test& each : running_) {
    if (!must_kill_drivers() || each.process.was_killed()) continue;
    each.process.kill();
    has_acted = true;
  }
  running_.remove_if([this](const running_test& each) {
    const std::optional<int> status = each.process.status();
    if (status) on_end(each, *status);
    return status.has_value();
  });
  schedule_.advance();
  while (const test_command* const due =
             schedule_.take(of_.link.node, of_.link.parts.world.now())) {
    const std::string name =
        absl::StrCat(due->path.substr(due->path.rfind('/') + 1), " #", ++waits_.started);
    of_.node.log(name + " starts");
    running_.push_back({*due, {of_, judge_, name, "exec " + sim::shell_word(due->path)}});
    has_acted = true;
  }
  return has_acted;
}

void test_runner::on_end(const running_test& one, int status) {
  const output_tail tail = one.process.finish();
  const std::string claim = claim_of_test(one.command.path);
  const bool is_whole = !one.process.was_killed();
  const std::string words = is_whole ? words_of_status(status) : "is killed after the faults";
  of_.node.log(absl::StrCat(one.process.name(), " ", words));
  schedule_.on_end(one.command, is_whole);
  if (status == 0 || !is_whole) return book_.count_reached(claim, is_whole);
  const auto ending = judge_.on_failed_side_command(status, one.process.began());
  if (!ending || !book_.count_failure(claim)) return;
  judge_.fail_briefly(
      claim,
      absl::StrCat("it ", words, ".", ending->has_output ? ending->report : tail.text()),
      ending->place);
}

void test_runner::check_progress() {
  schedule_.advance();
  sim::guest_stage& stage = of_.link.stage;
  if (!stage.is_held()) return;
  if (stage.calm_since()) stage.note_wait(of_.link.parts.world.now());
  if (schedule_.is_draining() && !waits_.for_drivers) waits_.for_drivers.emplace(of_.link);
  if (schedule_.awaits_setup_complete() && stage.nodes()[of_.link.node].awaits_setup_complete) {
    if (!waits_.for_setup_complete) waits_.for_setup_complete.emplace(of_.link);
    if (!waits_.for_setup_complete->has_passed(of_.role.options.setup_timeout)) return;
    return judge_.fail(
        sim::guest_start_check,
        "all nodes are ready, but none has sent the message 'setup complete' within "
            + words_of(setup_limit, of_.role)
            + ". If your system sends none, set setup_complete to false.");
  }
  const test_command* const awaited = schedule_.awaited();
  if (awaited == nullptr || awaited->node != of_.link.node) return;
  const limit_clock& since = waits_.for_command.try_emplace(awaited, of_.link).first->second;
  if (!since.has_passed(of_.role.options.test_timeout)) return;
  const std::string claim = claim_of_test(awaited->path);
  static_cast<void>(book_.count_failure(claim));
  judge_.fail(
      claim, "it has not ended within " + words_of(test_limit, of_.role) + ".", "it has not ended");
}

void test_runner::on_end_of_guest() {
  for (const running_test& each : running_)
    schedule_.on_end(each.command, false);
  running_.clear();
}

}  // namespace atomix::guest
