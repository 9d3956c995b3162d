// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/verdicts/guest_judge.hpp"

#include "sim/guest/roles/network/own_frames.hpp"
#include "sim/guest/roles/start/node_setup.hpp"
#include "sim/guest/roles/verdicts/limit_clock.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>
#include <sys/wait.h>

#include <algorithm>
#include <chrono>
#include <cstring>
#include <utility>

namespace atomix::guest {

namespace {

using sim::guest_phase;

sim::sim_duration recovery_time_of(const role_settings& role) {
  return static_cast<sim::sim_duration>(
      std::chrono::nanoseconds{role.options.recovery_timeout}.count());
}

guest_ending ending_with(const printed_report& report, std::string words) {
  return {place_of_report(report), std::move(words), report.text(), true};
}

// A logged exception says less: the program may have weighed it, and decided to exit.
bool is_uncaught(const printed_report& report) {
  return report.kind != report_kind::java
         || report.lines.front().starts_with("Exception in thread \"main\"");
}

bool mentions_error(const std::string& message, int error) {
  const std::string lower = absl::AsciiStrToLower(message);
  return absl::StrContains(lower, absl::AsciiStrToLower(::strerrordesc_np(error)))
         || absl::StrContains(message, ::strerrorname_np(error));
}

std::string where_to_look(const testing::command_options& options) {
  if (options.container) return "Check the entry point, and the PATH of the image.";
  return absl::StrCat(
      "Guests see no path of the host ",
      options.root.empty() ? "below /tmp or /data" : "outside their root and $FOLDER",
      ", unless the key show names it.");
}

}  // namespace

guest_judge::guest_judge(const subject& of) : of_(of) {
  faults_.allow_recovery(recovery_time_of(of_.role));
}

// --- Findings

void guest_judge::fail(
    const std::string& claim, const std::string& sentence, const std::string& line) {
  fail_briefly(claim, sentence + last_output(claim), place_of_line(line));
}

void guest_judge::fail_for(
    const std::string& claim, const std::string& sentence, const guest_ending& ending) {
  const bool may_blame_others = claim != crash_check;
  const std::string output = !ending.has_output ? last_output(claim)
                             : may_blame_others ? of_.log.text_of_servers()
                                                : "";
  fail_briefly(claim, absl::StrCat(sentence, ending.report, output), ending.place);
}

void guest_judge::fail_for_crash(const std::string& sentence, const guest_ending& ending) {
  if (!blames_missing_call(ending)) fail_for(crash_check, sentence, ending);
}

void guest_judge::fail_briefly(
    const std::string& claim, const std::string& sentence, const failure_place& place) {
  // A run that has halted without a finding is unknown, and what follows is a consequence.
  if (is_closed_ || !of_.link.parts.findings.empty() || of_.link.parts.world.halted()) return;
  const std::string& role = of_.link.stage.nodes()[of_.link.node].role;
  sim::place_notes& notes = of_.link.stage.notes();
  notes.place_of_failure = place.name.empty() ? role : role + ": " + place.name;
  notes.line_of_failure = place.name.empty() ? role : role + ": " + place.in_full;
  of_.link.parts.findings.add(claim, sentence, of_.node.name());
}

std::string guest_judge::last_output(const std::string& claim) const {
  const bool may_blame_others = claim == recovery_check || claim == sim::guest_start_check;
  output_tail tail = of_.log.tail();
  if (of_.guest != nullptr) tail.add(of_.guest->unfinished_output());
  return tail.text() + of_.log.text_of_commands()
         + (may_blame_others ? of_.log.text_of_servers() : "");
}

std::string guest_judge::stacks() const {
  return of_.guest == nullptr ? "" : of_.guest->stacks();
}

// Many programs try a call, and do without it. So a call is the cause only if the process did
// nothing else before its end, or if its message has the error of the call.
bool guest_judge::blames_missing_call(const guest_ending& ending) {
  const std::string* cause = nullptr;
  moment latest = 0;
  for (const auto& [name, call] : of_.guest->ends().refused_calls()) {
    const bool is_cause =
        call.has_ended_process || mentions_error(ending.place.in_full, call.error);
    if (!is_cause || call.at < latest || call.at + 5 * second < of_.guest->now()) continue;
    cause = &name;
    latest = call.at;
  }
  if (cause == nullptr) return false;
  if (is_closed_ || of_.link.parts.world.halted()) return true;
  of_.link.parts.system.on_doubt(
      absl::Substitute(
          "$0 needs a system call that the simulator does not model: $1. After it failed, a "
          "process "
          "$2. Configure the program to do without that call.$3$4",
          of_.node.name(),
          *cause,
          ending.words,
          ending.report,
          ending.has_output ? "" : last_output(crash_check)));
  of_.link.parts.world.halt();
  return true;
}

// --- Excuses

// A program may refuse to go on with a disk that has failed, or with a damaged file.
bool guest_judge::may_give_up() const {
  return of_.guest->has_disk_failed() || faults_.is_damaged(of_.link.disk);
}

bool guest_judge::is_mere_client() const {
  return of_.calls && !of_.link.stage.nodes()[of_.link.node].has_faults;
}

bool guest_judge::may_have_lost_peer() const {
  sim::guest_stage& stage = of_.link.stage;
  if (stage.nodes().size() == 1) return false;
  const bool has_used_network = of_.guest->ends().has_used_network();
  if (!faults_.have_faults_begun() && (has_used_network || !of_.log.is_ready())) return true;
  if (!has_used_network) return false;
  const auto has_just_exited = [this](const guest_endings::value_type& each) {
    const std::optional<sim::sim_time>& exit = each.second.last_exit;
    return each.first != of_.link.node && exit && now() <= *exit + recovery_time_of(of_.role);
  };
  // Until all nodes have recovered, the limit of the recovery applies.
  const bool is_recovering = stage.calm_since() && !stage.have_all_reached(guest_phase::recovered);
  const sim::sim_time since = is_recovering ? stage.calm_since().value_or(0) : now();
  return faults_.explains_lost_peer(host(), since, now())
         || std::ranges::any_of(stage.shared<guest_endings>(), has_just_exited);
}

bool guest_judge::may_be_disturbed() const {
  return has_met_held_port_ || may_have_lost_peer() || faults_.explains_lost_time(host(), now());
}

// Some fault is near at almost any moment of a run, so that alone must not excuse an exception.
bool guest_judge::is_exit_explained() {
  if (may_give_up() || has_met_held_port_) return true;
  const printed_report* const report = readers_[source::command].last_report(now());
  if (report != nullptr && is_uncaught(*report) && !is_about_peer(*report)) return false;
  return may_be_disturbed();
}

bool guest_judge::is_timeout_explained() const {
  const sim::sim_time since = of_.calls.value().open_since();
  return faults_.explains_wait(std::min(since, of_.link.stage.calm_since().value_or(since)), now());
}

// --- Crashes

void guest_judge::look_for_crash(const std::string& line, source from) {
  report_reader& reader = readers_[from];
  printed_report* const begun = reader.add(line, now());
  // Rust prints no stack by default.
  if (begun != nullptr && begun->kind == report_kind::rust && of_.guest != nullptr)
    begun->stack = of_.guest->stack_of_running_thread();
  if (const std::optional<printed_report> report = reader.take_sanitizer_report()) {
    fail_for(
        crash_check,
        "a sanitizer reports: " + visible(message_of(*report)),
        ending_with(*report, ""));
  }
}

void guest_judge::on_log_line(const std::string& line, source from) {
  look_for_crash(line, from);
  if (of_.role.never.is_in(line))
    fail(never_check, "has printed a line that matches its pattern never", line);
}

// A program gives up with `abort` or a trap, and SIGBUS is how a mapped file reports an error.
void guest_judge::on_crash(const std::string& text) {
  const std::string signal = text.substr(0, text.find(' '));
  const bool is_bug_anyway = signal == "SIGSEGV" || signal == "SIGFPE";
  if ((may_give_up() && !is_bug_anyway) || (is_mere_client() && !of_.role.options.strict))
    return of_.node.log(text.substr(0, text.find('\n')));
  guest_ending ending{place_of_signal(text), "was ended by " + signal};
  const printed_report* const report = readers_[source::command].last_report(now());
  const bool is_fresh = report != nullptr && now() < report->at + sim::second;
  if (is_fresh && (report->kind == report_kind::go || report->kind == report_kind::rust)) {
    // A panic may end in an abort. Go also prints a report for a signal in C code.
    const bool is_panic = signal == "SIGABRT" && !report->lines.front().starts_with("SIG");
    ending = {
        is_panic ? place_of_report(*report) : ending.place, ending.words, report->text(), true};
  } else if (signal == "SIGABRT") {
    const auto lines = readers_[source::command].lines_since(now() - std::min(now(), sim::second));
    ending.place = place_of_abort(text, lines);
  }
  fail_for_crash(text, ending);
}

void guest_judge::on_exit_of_process(int code) {
  for (auto& [from, reader] : readers_) {
    const std::optional<printed_report> panic = reader.take_panic(code);
    if (!panic) continue;
    const std::string text = "a panic has ended a process: " + visible(panic->lines.front());
    const bool is_accepted =
        !of_.role.options.strict || (is_about_peer(*panic) && may_have_lost_peer());
    if ((may_give_up() && !is_wrong_address(*panic)) || (is_mere_client() && is_accepted))
      return of_.node.log(text);
    fail_for_crash(text, ending_with(*panic, "has panicked"));
  }
}

// --- Exits

guest_ending guest_judge::ending_of(int status, source from, sim::sim_time since) {
  const bool was_ready = from == source::command && of_.log.is_ready();
  const report_reader& reader = readers_[from];
  guest_ending ending;
  if (const printed_report* const report = reader.last_report(now());
      report != nullptr && report->at >= since) {
    ending = ending_with(*report, words_of_status(status));
    if (!was_ready) ending.place = place_of_refusal(*report);
  } else {
    const std::optional<error_exit>& exit = of_.guest->ends().last_error_exit();
    const std::string stack = exit && status == W_EXITCODE(exit->code, 0) ? exit->stack : "";
    const sim::sim_time recently = now() - std::min(now(), 5 * sim::second);
    ending = {
        place_of_exit(
            reader.lines_since(was_ready ? recently : since),
            stack,
            was_ready,
            WIFEXITED(status) ? WEXITSTATUS(status) : 1),
        words_of_status(status)};
    if (!WIFEXITED(status) && was_ready) ending.place = place_of_line(ending.words);
    if (!own_frame_in(stack, foreign_stack::nothing).empty())
      ending.report = "\n    The stack of " + stack;
  }
  ending.at = now();
  return ending;
}

void guest_judge::fail_for_exit(const guest_ending& ending) {
  fail_for(
      crash_check,
      absl::StrCat(
          "it ",
          ending.words,
          " by itself, and no fault explains that. If such an exit is right, list its code in "
          "exit_codes."),
      ending);
}

void guest_judge::on_exit(int status) {
  const std::string words = words_of_status(status);
  const bool runs_once = of_.link.program.after_faults;
  const bool is_young = now() < endings_.first_start.value_or(0) + sim::second;
  if (is_missing_command(status) && (is_young || runs_once)) {
    fail(
        sim::guest_start_check,
        words + ": its command was not found, or is no program. "
            + where_to_look(of_.role.options));
  }
  endings_.last_exit = now();
  if (of_.node.stopping() || (status == 0 && (runs_once || !of_.role.restart.after_success)))
    return;
  if (status != 0) {
    const guest_ending& ending = endings_.last.emplace(ending_of(status, source::command, 0));
    endings_.is_failing_to_start = !of_.log.is_ready();
    if (may_give_up() || blames_missing_call(ending) || runs_once) return;
    if (WIFEXITED(status)
        && std::ranges::contains(of_.role.options.exit_codes, WEXITSTATUS(status)))
      return;
    if (of_.role.options.strict && is_exit_explained()) {
      note_excused_exit();
    } else if (of_.role.options.strict) {
      if (of_.log.is_ready()) return fail_for_exit(ending);
      if (!endings_.unexplained_start) endings_.unexplained_start = ending;
    }
  }
  if (!may_give_up())
    warn(absl::Substitute("$0 $1 by itself. The trace shows its output", of_.node.name(), words));
}

void guest_judge::on_ready() {
  endings_.is_failing_to_start = false;
  if (const auto ending = std::exchange(endings_.unexplained_start, std::nullopt))
    fail_for_exit(*ending);
}

std::optional<guest_ending> guest_judge::on_failed_side_command(int status, sim::sim_time since) {
  guest_ending ending = ending_of(status, source::side_command, since);
  return blames_missing_call(ending) ? std::nullopt : std::optional{std::move(ending)};
}

// --- Hangs

// A server may well wait like this for a signal. Only one that owes something has failed.
void guest_judge::on_deadlock() {
  if (!of_.log.has_printed_ready() || (of_.calls && !of_.calls->open_line().empty())) {
    const std::string all = stacks();
    return fail_for(
        "guests do not deadlock",
        "all threads wait for each other:" + all,
        {place_of_deadlock(all)});
  }
  if (!std::exchange(has_told_deadlock_, true))
    warn(absl::StrCat("all threads of ", of_.node.name(), " wait for each other:", stacks()));
}

void guest_judge::on_timeout() {
  const bool is_explained = is_timeout_explained();
  const bool is_calm = of_.link.stage.calm_since().has_value();
  if (!is_explained && of_.role.options.strict) {
    fail(
        answer_check,
        absl::Substitute(
            "has not answered $0 within $1, although no fault explains it:$2",
            of_.calls.value().open_line(),
            words_of({"timeout", &testing::command_options::timeout}, of_.role),
            stacks()),
        "a call has timed out");
  } else if (!is_explained || is_calm) {
    warn(
        absl::Substitute(
            "$0, a call to $1 has timed out:$2",
            is_calm ? "after the faults" : "without a fault to explain it",
            of_.node.name(),
            stacks()));
  }
}

void guest_judge::on_held_port(std::uint16_t port) {
  has_met_held_port_ = true;
  faults_.note_held_port(of_.link.parts.world.now());
  warn(
      absl::Substitute(
          "$0 cannot bind port $1 for up to two minutes, because a closed connection holds it "
          "(TIME_WAIT). A server avoids that with SO_REUSEADDR",
          of_.node.name(),
          port));
}

// In the final stop, all that the verdict rests on has happened.
bool guest_judge::on_spin(const std::string& stack) {
  const sim::guest_stage& stage = of_.link.stage;
  const std::string spins = absl::Substitute(
      "a thread of $0 runs on and on without a system call: $1", of_.node.name(), stack);
  if (of_.node.stopping() && stage.calm_since() && stage.have_all_reached(guest_phase::settled)) {
    warn("in the final stop, " + spins);
    return true;
  }
  of_.link.stage.notes().has_spun = true;
  of_.link.parts.system.on_doubt(spins);
  of_.link.parts.world.halt();
  return false;
}

}  // namespace atomix::guest
