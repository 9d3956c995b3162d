// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/verdicts/exception_watch.hpp"

#include "sim/guest/base/pattern.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::guest {

namespace {

constexpr const char* header_of_thread = "Exception in thread ";
constexpr int code_of_exceptions = 1;
// Then no further exception of a chain follows, and a command that has failed with it has ended.
constexpr sim::sim_duration time_to_complete = 300 * sim::millisecond;

bool continues_chain(const printed_report& report) {
  static const pattern link =
      *pattern::of("^(During handling of the above exception|The above exception was the direct)");
  return !report.before.empty() && link.is_in(report.before.back());
}

// A traceback begins at the function that has caught its exception. Node.js ends its last report
// with its version.
bool has_reached_top(const printed_report& report, const std::string& last_line) {
  static const pattern outermost = *pattern::of(", in (<module>|_run_module_as_main|_bootstrap)$");
  if (report.kind == report_kind::java) return last_line.starts_with("Node.js v");
  return report.kind == report_kind::python && report.lines.size() > 1
         && outermost.is_in(report.lines[1]);
}

// A line of another thread may have cut a traceback of Python short.
bool names_its_type(const printed_report& report) {
  static const pattern type = *pattern::of(
      "^([A-Za-z0-9_<>]+\\.)+[A-Za-z_][A-Za-z0-9_]*(: |$)|^[A-Z]+[a-z][A-Za-z0-9_]*(: |$)");
  return report.kind != report_kind::python || type.is_in(message_of(report));
}

bool has_several_threads(const thread& one) {
  return std::ranges::count(one.node.threads, one.owner, &thread::owner) > 1;
}

}  // namespace

const process* exception_watch::running_process() const {
  const thread* const running = of_.guest == nullptr ? nullptr : of_.guest->running_thread();
  const bool is_own = running != nullptr && running->owner->command == of_.guest->main_command();
  return is_own ? running->owner.get() : nullptr;
}

exception_watch::uncaught* exception_watch::last_of(pid_t id) {
  const auto found = std::ranges::find(open_.rbegin(), open_.rend(), id, &uncaught::process);
  return found == open_.rend() ? nullptr : &*found;
}

void exception_watch::add(const printed_report& report, pid_t id, bool ends_process) {
  open_.push_back(
      {report,
       id,
       ends_process,
       of_.node.stopping() || judge_.may_give_up(),
       judge_.may_be_disturbed(),
       of_.log.is_ready()});
}

// A process with one thread only repeats what another one has printed, as `cat` does.
void exception_watch::on_report(
    const process& of, process_output& output, const printed_report& begun) {
  const std::string& first = begun.lines.front();
  const bool is_of_thread = begun.kind == report_kind::python
                                ? std::exchange(output.awaits_traceback, false)
                                : first.starts_with(header_of_thread);
  const bool was_growing = std::exchange(output.growing, nullptr) != nullptr;
  if (is_of_thread && has_several_threads(*of_.guest->running_thread())) {
    add(begun, of.id, first.starts_with("Exception in thread \"main\""));
    output.growing = &begun;
  } else if (
      uncaught* const cause = last_of(of.id);
      cause != nullptr && was_growing && continues_chain(begun)) {
    cause->report = begun;
    output.growing = &begun;
  }
}

void exception_watch::on_line(const std::string& line) {
  const process* const writer = running_process();
  if (writer == nullptr) return;
  process_output& output = outputs_[writer->id];
  if (line.starts_with(header_of_thread) && line.ends_with(':')) output.awaits_traceback = true;
  if (const printed_report* const begun = output.reader.add(line, of_.link.parts.world.now()))
    return on_report(*writer, output, *begun);
  uncaught* const last = output.growing == nullptr ? nullptr : last_of(writer->id);
  if (last == nullptr || last->report.lines.size() >= output.growing->lines.size()) return;
  last->report.lines.push_back(output.growing->lines.back());
  last->report.at = output.growing->at;
}

void exception_watch::on_exit_of_process(int code) {
  const process* const ended = running_process();
  if (ended == nullptr) return;
  const auto found = outputs_.find(ended->id);
  if (found == outputs_.end()) return;
  const report_reader& reader = found->second.reader;
  const sim::sim_time now = of_.link.parts.world.now();
  const printed_report* const report = reader.last_report(now);
  if (code == code_of_exceptions && report != nullptr
      && has_reached_top(*report, reader.lines_since(0).back())) {
    add(*report, ended->id, true);
    open_.back().report.at = now;
  }
  outputs_.erase(found);
}

void exception_watch::check() {
  const sim::sim_time now = of_.link.parts.world.now();
  while (!open_.empty() && now >= open_.front().report.at + time_to_complete) {
    judge(open_.front());
    open_.erase(open_.begin());
  }
}

// If the command fails too, the rules for its exit apply.
void exception_watch::on_exit(int status) {
  for (const uncaught& each : std::exchange(open_, {}))
    if (status == 0 || !each.ends_process) judge(each);
  outputs_.clear();
}

// Scripts run a program to try something: they wait for a server, or look for a module.
void exception_watch::judge(const uncaught& one) {
  const testing::command_options& options = of_.role.options;
  const bool is_listed = std::ranges::contains(options.exit_codes, code_of_exceptions);
  if (one.is_excused || (one.ends_process && is_listed)) return;
  const std::string message = message_of(one.report);
  const bool is_of_peer = is_about_peer(one.report);
  const bool is_explained = is_of_peer && one.is_disturbed;
  const bool may_be_probe =
      one.ends_process
      && (is_of_peer || (!one.was_ready && !absl::StrContains(message, "AssertionError")));
  const char* const victim = one.ends_process ? "a process" : "a thread";
  const guest_ending ending{
      place_of_report(one.report), "has had an uncaught exception", one.report.text(), true};
  if (options.strict && !is_explained && !may_be_probe && names_its_type(one.report)) {
    return judge_.fail_for_crash(
        absl::StrCat("an uncaught exception has ended ", victim, ": ", visible(message)), ending);
  }
  if (options.strict && is_explained && !may_be_probe) judge_.note_excused_exit();
  of_.link.parts.system.on_warning(
      absl::StrCat(
          "an uncaught exception has ended ",
          victim,
          " of ",
          of_.node.name(),
          ": ",
          ending.place.name));
}

}  // namespace atomix::guest
