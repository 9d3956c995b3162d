// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/verdicts/failure_places.hpp"

#include "sim/guest/base/pattern.hpp"
#include "sim/guest/roles/network/own_frames.hpp"
#include "sim/world/plans/placed_fault.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <cstdint>
#include <set>

namespace atomix::guest {

namespace {

/// How likely a line gives the cause of an exit. A `bare_fatal` line only says that the program
/// gives up, as "fatal: cannot continue" does.
enum class line_weight : std::uint8_t { farewell, plain, bare_fatal, error, fatal };

line_weight weight_of(const std::string& line) {
  static const pattern exit_code = *pattern::of("exit(s|ed|ing)?\\b.*(code|status)[ :=]*[0-9]");
  static const pattern fatal = *pattern::of("fatal|panic|\\bcrit|\\bemerg|\\bftl\\b");
  static const pattern farewell =
      *pattern::of("shut(ting)? ?down|aborting|exiting|terminating|stopping|stopped|\\bbye");
  static const pattern error = *pattern::of(
      "\\berr\\b|error|exception|fail|cannot|can't|could not|unable|invalid|corrupt|unknown|assert"
      "|denied|not found|no such|not implemented|not supported");
  static const pattern bare_fatal = *pattern::of(
      "(^|(^|[^a-z ]|[0-9]z) *(fatal|panic|crit|critical|error)( error)?)\\W*(giving up|(cannot"
      "|can't|could not|unable to) (continue|proceed|go on|recover|start))\\W*$");
  const std::string lower = absl::AsciiStrToLower(line);
  if (exit_code.is_in(lower)) return line_weight::farewell;
  if (bare_fatal.is_in(lower)) return line_weight::bare_fatal;
  // "Cannot read the log. Exiting" has a cause, but "Fatal error, exiting" has none.
  constexpr std::ptrdiff_t letters_of_cause = 45;
  const auto is_letter = [](char c) {
    return absl::ascii_isalpha(static_cast<unsigned char>(c));
  };
  const bool says_farewell = farewell.is_in(lower);
  if (says_farewell && std::ranges::count_if(lower, is_letter) < letters_of_cause
      && !absl::StrContains(lower, "cannot"))
    return line_weight::farewell;
  if (fatal.is_in(lower)) return line_weight::fatal;
  if (error.is_in(lower)) return says_farewell ? line_weight::plain : line_weight::error;
  return says_farewell ? line_weight::farewell : line_weight::plain;
}

std::string first_word_of(const std::string& text) {
  return text.substr(0, text.find_first_of(" :"));
}

failure_place place_in(const std::string& what, const std::string& frame, const std::string& more) {
  const std::string name = visible(frame.empty() ? what : absl::StrCat(what, " in ", frame));
  return {name, more.empty() ? name : absl::StrCat(name, ": ", visible(more))};
}

// Two assertions of one function are two bugs.
failure_place with_assertion(failure_place place, const std::string& assertion) {
  if (!assertion.empty()) absl::StrAppend(&place.name, ": ", visible(assertion));
  return place;
}

// glibc prints "Assertion `CONDITION' failed.", libstdc++ the same with other quotes, and musl
// "Assertion failed: CONDITION (FILE: FUNCTION: LINE)".
std::string assertion_in(const std::string& line) {
  const auto between = [&line](std::string_view begin, std::string_view end) -> std::string {
    const std::size_t at = line.find(begin);
    const std::size_t last = line.rfind(end);
    if (at == std::string::npos || last == std::string::npos || last < at + begin.size()) return {};
    return "assert(" + line.substr(at + begin.size(), last - at - begin.size()) + ")";
  };
  if (line.starts_with("Assertion failed: ")) return between("Assertion failed: ", " (");
  return between(
      absl::StrContains(line, "Assertion `") ? "Assertion `" : "Assertion '", "' failed");
}

// "panicked at PLACE:" is followed by the message. Before Rust 1.73 it is "at 'MESSAGE', PLACE".
failure_place place_of_rust_panic(const printed_report& report) {
  const std::string& header = report.lines.front();
  std::string source = header.substr(header.find("panicked at ") + sizeof "panicked at");
  if (const std::size_t at = source.rfind("', "); at != std::string::npos) source.erase(0, at + 3);
  const bool is_own = !source.starts_with("/rustc/") && !source.starts_with("library/")
                      && !absl::StrContains(source, "/rustlib/") && !source.starts_with('\'');
  if (source.ends_with(':')) source.pop_back();
  const std::string frame = is_own ? "" : own_frame_in(report.stack, foreign_stack::nothing);
  return frame.empty() ? place_in("panicked at " + source, "", message_of(report))
                       : place_in("panic", frame, message_of(report));
}

// "SUMMARY: AddressSanitizer: heap-use-after-free FILE in FUNCTION", or "FILE:LINE:COLUMN: runtime
// error: MESSAGE".
failure_place place_of_sanitizer_report(const printed_report& report) {
  const std::string& last = report.lines.back();
  if (!last.starts_with("SUMMARY: ")) {
    return {
        visible(last.substr(0, last.find(": runtime error")) + ": runtime error"), visible(last)};
  }
  const std::string frame = own_frame_in(report);
  if (frame.empty()) return place_of_line(last);
  const std::vector<std::string> words = absl::StrSplit(last, ' ');
  const std::string bug = words[2] == "data" ? "data race" : sim::without_numbers(words[2]);
  return place_in(absl::StrCat(words[1], " ", bug), frame, last);
}

}  // namespace

// Logs pad their numbers, so the count of spaces varies.
failure_place place_of_line(const std::string& line) {
  std::string tidy = line;
  absl::RemoveExtraAsciiWhitespace(&tidy);
  return {sim::without_numbers(tidy), visible(line)};
}

failure_place place_of_signal(const std::string& text) {
  return place_in(first_word_of(text), own_frame_in(text, foreign_stack::innermost), "");
}

failure_place place_of_abort(const std::string& text, const std::vector<std::string>& last_lines) {
  const std::string frame = own_frame_in(text, foreign_stack::nothing);
  if (last_lines.empty()) return place_in("SIGABRT", frame, "");
  const failure_place cause = place_of_exit(last_lines, "", false);
  if (frame.empty()) return {"SIGABRT: " + cause.name, "SIGABRT: " + cause.in_full};
  const failure_place place = place_in("SIGABRT", frame, "");
  return with_assertion(
      {place.name, absl::StrCat(place.name, ": ", cause.in_full)}, assertion_in(last_lines.back()));
}

failure_place place_of_report(const printed_report& report) {
  if (report.kind == report_kind::rust) return place_of_rust_panic(report);
  if (report.kind == report_kind::sanitizer) return place_of_sanitizer_report(report);
  const std::string message = message_of(report);
  const std::string frame = own_frame_in(report);
  if (frame.empty()) return place_of_line(message);
  const bool is_fatal_error = message.starts_with("fatal error: ");
  return with_assertion(
      place_in(is_fatal_error ? "fatal error" : first_word_of(message), frame, message),
      own_assertion_in(report));
}

failure_place place_of_refusal(const printed_report& report) {
  failure_place place = place_of_report(report);
  const std::string message = message_of(report);
  const std::size_t colon = message.find(": ");
  if (colon != std::string::npos && !own_frame_in(report).empty())
    absl::StrAppend(&place.name, ": ", place_of_line(message.substr(colon + 2)).name);
  return place;
}

// The last line of a server that has run may have nothing to do with its exit.
failure_place place_of_exit(
    const std::vector<std::string>& last_lines,
    const std::string& stack,
    bool was_ready,
    int code) {
  const auto cause =
      std::ranges::max_element(last_lines.rbegin(), last_lines.rend(), {}, weight_of);
  const line_weight weight = cause == last_lines.rend() ? line_weight::farewell : weight_of(*cause);
  if (weight >= line_weight::error) return place_of_line(*cause);
  const std::string frame = own_frame_in(stack, foreign_stack::nothing);
  failure_place place =
      frame.empty() ? place_in("an exit without a message", "", "") : place_in("exit", frame, "");
  if (weight >= line_weight::plain && (!was_ready || frame.empty())) place = place_of_line(*cause);
  if (code == 1) return place;
  return {absl::StrCat(place.name, ", code ", code), absl::StrCat(place.in_full, ", code ", code)};
}

// Threads that wait for work are no part of the deadlock, and their number varies.
failure_place place_of_deadlock(const std::string& stacks) {
  static const pattern takes_lock = *pattern::of("mutex_lock|rwlock_[a-z]+lock|lock_contended");
  std::vector<std::string> threads;
  for (const absl::string_view line : absl::StrSplit(stacks, '\n', absl::SkipEmpty{})) {
    if (threads.empty() || !absl::StartsWith(line, "      ")) threads.emplace_back();
    absl::StrAppend(&threads.back(), line, "\n");
  }
  std::set<std::string> frames;
  for (const std::string& each : threads)
    if (takes_lock.is_in(each)) frames.insert(own_frame_in(each, foreign_stack::nothing));
  frames.erase("");
  if (frames.empty() && !threads.empty())
    frames.insert(own_frame_in(threads.front(), foreign_stack::nothing));
  return frames.empty() || frames.begin()->empty() ? failure_place{}
                                                   : place_in("a wait", *frames.begin(), "");
}

std::string message_of(const printed_report& report) {
  const std::vector<std::string>& lines = report.lines;
  switch (report.kind) {
    case report_kind::go:
      return lines.front();
    case report_kind::rust:
      return lines.size() > 1 && lines.front().ends_with(':') ? lines[1] : lines.front();
    case report_kind::python:
    case report_kind::sanitizer:
      return lines.back();
    case report_kind::java:
      break;
  }
  for (auto line = lines.rbegin(); line != lines.rend(); ++line)
    if (line->starts_with("Caused by: ")) return line->substr(sizeof "Caused by:");
  const std::size_t end_of_name = lines.front().find("\" ");
  const bool names_thread =
      lines.front().starts_with("Exception in thread \"") && end_of_name != std::string::npos;
  return lines.front().substr(names_thread ? end_of_name + 2 : 0);
}

bool is_about_peer(const printed_report& report) {
  static const pattern of_peer = *pattern::of(
      "connect|time(d )?out|timedout|socket|broken ?pipe|unreachable|no route|refused|by peer|eof"
      "|unavailable|deadline|expired|network|name resolution|gaierror|unknownhost|no such host"
      "|no leader|quorum|http|urlerror");
  return of_peer.is_in(absl::AsciiStrToLower(message_of(report)));
}

bool is_wrong_address(const printed_report& report) {
  return report.kind == report_kind::go && std::ranges::any_of(report.lines, [](const auto& line) {
           return line.starts_with("SIGSEGV: ") || line.starts_with("[signal SIGSEGV: ");
         });
}

}  // namespace atomix::guest
