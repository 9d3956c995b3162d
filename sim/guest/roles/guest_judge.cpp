// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/guest_judge.hpp"

#include "sim/guest/roles/first_starts.hpp"
#include "sim/guest/roles/node_setup.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

using sim::guest_phase;

constexpr const char* recovery_check = "guests recover";
constexpr const char* crash_check = "guests do not crash";
constexpr sim::sim_duration time_to_start = 60 * sim::second;
constexpr sim::sim_duration time_to_recover = 25 * sim::second;

struct starts_after_faults {
  std::map<std::size_t, int> failures;  // by node
};

struct timeouts_after_faults {
  std::set<std::size_t> nodes;
};

bool is_frame_of_library(const std::string& frame) {
  return absl::StrContains(frame, "(libc.so") || absl::StrContains(frame, "(libstdc++")
         || absl::StrContains(frame.substr(0, frame.find('(')), "std::");
}

// Returns the source line of a panic of Rust, or the signal and the first function of the stack
// that is not in the C or C++ library.
std::string place_of_crash(const std::string& text) {
  const std::vector<std::string> lines = absl::StrSplit(text, '\n');
  if (const std::size_t at = lines.front().find("panicked at "); at != std::string::npos)
    return lines.front().substr(at);
  if (lines.size() == 1) return sim::without_numbers(text);
  const auto own = std::find_if_not(lines.begin() + 1, lines.end(), is_frame_of_library);
  std::string frame{absl::StripAsciiWhitespace(own == lines.end() ? lines[1] : *own)};
  if (!frame.starts_with('?')) frame = frame.substr(0, frame.rfind(" ("));
  return absl::StrCat(text.substr(0, text.find(' ')), " in ", visible(frame));
}

}  // namespace

void guest_judge::fail(
    const std::string& claim, const std::string& sentence, const std::string& line) {
  fail_briefly(claim, sentence + last_output(claim), line);
}

void guest_judge::fail_briefly(
    const std::string& claim, const std::string& sentence, const std::string& line) {
  fail_at(claim, sentence, sim::without_numbers(line), visible(line));
}

void guest_judge::fail_at(
    const std::string& claim,
    const std::string& sentence,
    const std::string& place,
    const std::string& line) {
  if (is_closed_ || !of_.link.parts.findings.empty()) return;
  const std::string& role = of_.link.stage.nodes()[of_.link.node].role;
  sim::place_notes& notes = of_.link.stage.notes();
  notes.place_of_failure = place.empty() ? role : role + ": " + place;
  notes.line_of_failure = line.empty() ? notes.place_of_failure : role + ": " + line;
  of_.link.parts.findings.add(claim, sentence, of_.node.name());
}

std::string guest_judge::last_output(const std::string& claim) const {
  const bool may_blame_others = claim == recovery_check || claim == sim::guest_start_check;
  output_tail tail = of_.log.tail();
  if (of_.guest != nullptr) tail.add(of_.guest->unfinished_output());
  return tail.text() + of_.log.text_of_commands()
         + (may_blame_others ? of_.log.text_of_servers() : "");
}

// A program may refuse to go on with a disk that has failed, or with a damaged file.
bool guest_judge::may_give_up() const {
  return of_.guest->has_disk_failed() || faults_.is_damaged(of_.link.disk);
}

std::string guest_judge::stacks() const {
  return of_.guest == nullptr ? "" : of_.guest->stacks();
}

void guest_judge::look_for_crash(const std::string& line) {
  const std::string plain = without_colours(line);
  panics_.on_line(plain);
  if (is_report_of_sanitizer(plain))
    fail(crash_check, "a sanitizer reports: " + visible(plain), plain);
}

void guest_judge::on_log_line(const std::string& line) {
  look_for_crash(line);
  if (of_.role.never.is_in(line))
    fail("output that must never come", "has printed a line that matches its pattern never", line);
}

void guest_judge::on_crash(const std::string& text) {
  const bool is_only_client = of_.calls && !of_.link.stage.nodes()[of_.link.node].has_faults;
  const bool is_excused = may_give_up() || (is_only_client && !of_.role.options.strict);
  is_excused ? of_.node.log(text.substr(0, text.find('\n')))
             : fail_at(crash_check, text + last_output(crash_check), place_of_crash(text), "");
}

void guest_judge::on_exit_of_process(int code) {
  if (const std::optional<std::string> panic = panics_.on_exit(code))
    on_crash("a panic has ended a process: " + visible(*panic));
}

// A server may well wait like this for a signal. Only one that owes something has failed.
void guest_judge::on_deadlock() {
  if (!of_.log.is_ready() || (of_.calls && !of_.calls->open_line().empty()))
    return fail("guests do not deadlock", "all threads wait for each other:" + stacks());
  if (!std::exchange(has_told_deadlock_, true))
    warn(absl::StrCat("all threads of ", of_.node.name(), " wait for each other:", stacks()));
}

void guest_judge::on_timeout() {
  const caller& calls = of_.calls.value();
  const bool is_explained = faults_.explains_wait(calls.open_since(), of_.link.parts.world.now());
  const bool is_calm = of_.link.stage.calm_since().has_value();
  if (is_calm) of_.link.stage.shared<timeouts_after_faults>().nodes.insert(of_.link.node);
  if (!is_explained && of_.role.options.strict) {
    fail(
        answer_check,
        absl::Substitute(
            "has not answered $0 in time, although no fault explains it:$1",
            calls.open_line(),
            stacks()));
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

void guest_judge::on_exit(int status) {
  const std::string words = words_of_status(status);
  const bool runs_once = of_.link.program.after_faults;
  if (is_missing_command(status) && (of_.link.parts.world.now() < sim::second || runs_once)) {
    fail(
        sim::guest_start_check,
        words + ": its command was not found, or is no program. Guests see no path of the host "
            + (of_.role.options.root.empty() ? "below /tmp or /data"
                                             : "outside their root and $FOLDER")
            + ", unless the key show names it.");
  }
  if (of_.node.stopping() || runs_once || may_give_up()) return;
  if (status != 0 && of_.role.options.strict)
    return fail(crash_check, "it " + words + " by itself.", of_.log.tail().last_line());
  warn(absl::Substitute("$0 $1 by itself. The trace shows its output", of_.node.name(), words));
}

void guest_judge::fail_to_start(std::string cause) {
  const std::string refused = of_.guest == nullptr ? "" : of_.guest->refused_change();
  if (!refused.empty() && !of_.role.options.root.empty()) {
    absl::StrAppend(
        &cause,
        "\n    It could not write ",
        visible(refused),
        ", because the root is read-only. If it must, name that directory in volumes.");
  }
  faults_.has_crash_in_first_start()
      ? fail(
            recovery_check,
            "after a crash in a first start, it " + cause,
            "in a first start: " + of_.log.tail().last_line())
      : fail(sim::guest_start_check, "before any fault, it " + cause);
}

bool guest_judge::on_failure(int status) {
  constexpr int starts_max = 10;
  sim::guest_stage& stage = of_.link.stage;
  const std::size_t node = of_.link.node;
  const std::string words = words_of_status(status);
  const bool was_never_ready = !of_.log.is_ready() && stage.phase_of(node) == guest_phase::starting;
  if (was_never_ready && stage.shared<first_starts>().on_failure(stage, node, status))
    fail_to_start(words + " at each start.");
  if (!stage.calm_since() || ++stage.shared<starts_after_faults>().failures[node] != starts_max)
    return true;
  if (!faults_.is_damaged(of_.link.disk)) {
    fail(
        recovery_check,
        "after the faults, it " + words + " at each start.",
        of_.log.tail().last_line());
    return true;
  }
  warn(of_.node.name() + " refuses to start with its damaged disk");
  stage.reach(node, guest_phase::settled);
  return false;
}

void guest_judge::check_progress() {
  sim::guest_stage& stage = of_.link.stage;
  const sim::sim_time at = of_.link.parts.world.now();
  const std::optional<sim::sim_time> calm = stage.calm_since();
  if (of_.log.is_ready())
    stage.reach(of_.link.node, calm && !of_.calls ? guest_phase::recovered : guest_phase::ready);
  const guest_phase phase = stage.phase_of(of_.link.node);
  const bool waits_for_others = phase == guest_phase::has_called && !stage.have_all_reached(phase);
  const bool is_recovery_due =
      calm
      && at > std::max(faults_.after_held_ports(*calm), stage.progress_of(of_.link.node))
                  + time_to_recover;
  if (phase == guest_phase::starting && at > faults_.after_held_ports(0) + time_to_start) {
    fail_to_start(
        absl::StrCat(
            "has not printed '", visible(of_.role.options.ready), "' within 60 s.", stacks()));
  } else if (is_recovery_due && phase < guest_phase::recovered && !waits_for_others) {
    const bool was_ready =
        of_.log.is_ready() || stage.shared<timeouts_after_faults>().nodes.contains(of_.link.node);
    fail(
        recovery_check,
        absl::StrCat(
            "25 s after the faults, it ",
            was_ready ? "has not answered its last calls with ok." : "is not ready.",
            stacks()));
  }
}

}  // namespace atomix::guest
