// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/verdicts/crash_reports.hpp"

#include "sim/guest/base/pattern.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <algorithm>
#include <utility>

namespace atomix::guest {

namespace {

constexpr std::size_t recent_lines_max = 20;

// Removes the sequences by which a program colours its output on a terminal.
std::string without_colours(std::string line) {
  for (std::size_t at = 0; (at = line.find("\x1b[", at)) != std::string::npos;) {
    const std::size_t end = std::min(line.find_first_not_of("0123456789;", at + 2), line.size());
    line.erase(at, end + 1 - at);
  }
  return line;
}

// The UndefinedBehaviorSanitizer of GCC prints no summary.
bool ends_sanitizer_report(const std::string& line) {
  if (line.starts_with("SUMMARY: ")) return absl::StrContains(line, "Sanitizer: ");
  static const pattern undefined = *pattern::of("^[^ ]+:[0-9]+:[0-9]+: runtime error: ");
  return absl::StrContains(line, ": runtime error: ") && undefined.is_in(line);
}

bool begins_sanitizer_report(const std::string& line) {
  static const pattern header = *pattern::of("(ERROR|WARNING): [A-Za-z]+Sanitizer: ");
  return (absl::StrContains(line, "Sanitizer: ") && header.is_in(line))
         || ends_sanitizer_report(line);
}

bool is_indented(const std::string& line) {
  return line.starts_with(' ') || line.starts_with('\t');
}

bool is_frame_of_java(const std::string& line) {
  return is_indented(line) && absl::StripLeadingAsciiWhitespace(line).substr(0, 3) == "at ";
}

// Goroutine 0 is the stack of a thread's scheduler.
bool begins_goroutine(const std::string& line) {
  return line.starts_with("goroutine ") && !line.starts_with("goroutine 0 ");
}

bool continues_report(const printed_report& report, const std::string& line) {
  constexpr std::size_t lines_of_message = 6;
  const std::string& last = report.lines.back();
  switch (report.kind) {
    case report_kind::go:
      return !begins_goroutine(line) || std::ranges::none_of(report.lines, begins_goroutine);
    case report_kind::rust:
      return !last.starts_with("note: ")
             && (report.lines.size() < lines_of_message || is_indented(line));
    case report_kind::python:
      return report.lines.size() == 1 || is_indented(last);
    case report_kind::java:
      // The message of a cause may have several lines.
      return is_indented(line) || line.starts_with("Caused by: ")
             || last.starts_with("Caused by: ");
    case report_kind::sanitizer:
      return !ends_sanitizer_report(last);
  }
  return false;
}

void append_report_lines(std::string& text, const std::vector<std::string>& lines) {
  constexpr std::size_t lines_at_each_end = 150;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (i < lines_at_each_end || i + lines_at_each_end >= lines.size()) {
      absl::StrAppend(&text, "\n      ", visible(absl::StrReplaceAll(lines[i], {{"\t", "  "}})));
    } else if (i == lines_at_each_end) {
      absl::StrAppend(&text, "\n      (", lines.size() - 2 * lines_at_each_end, " more lines)");
    }
  }
}

}  // namespace

std::string printed_report::text() const {
  std::string all = "\n    Its report:";
  append_report_lines(all, lines);
  if (!stack.empty()) absl::StrAppend(&all, "\n    The stack of ", stack);
  if (!before.empty()) all += "\n    Its output before that:";
  append_report_lines(all, before);
  return all;
}

std::optional<report_kind> report_reader::kind_begun_by(const std::string& line) const {
  static const pattern signal_of_go = *pattern::of("^SIG(SEGV|BUS|ILL|FPE|ABRT|TRAP): ");
  if (line.starts_with("panic: ") || line.starts_with("fatal error: ")
      || (line.starts_with("SIG") && signal_of_go.is_in(line)))
    return report_kind::go;
  if (line.starts_with("thread '") && absl::StrContains(line, " panicked at "))
    return report_kind::rust;
  if (line.ends_with("Traceback (most recent call last):")) return report_kind::python;
  if (open_ == report_kind::sanitizer) return std::nullopt;
  if (begins_sanitizer_report(line)) return report_kind::sanitizer;
  const bool may_have_frames = open_ == report_kind::java || open_ == report_kind::rust;
  if (!may_have_frames && is_frame_of_java(line) && !recent_.empty()) return report_kind::java;
  return std::nullopt;
}

printed_report* report_reader::begin(report_kind kind, const std::string& line, sim::sim_time now) {
  constexpr std::size_t lines_before = 8;
  // The first panic of Rust makes other threads panic, which join it or share a mutex with it.
  // After an uncaught exception of Java, shutdown hooks may log others.
  if (const auto old = reports_.find(kind); old != reports_.end()) {
    const bool is_cause = kind == report_kind::rust
                          || old->second.lines.front().starts_with("Exception in thread \"main\"");
    if (is_cause && now < old->second.at + sim::second) return nullptr;
  }
  std::vector<std::string> before = lines_since(0);
  printed_report& report = reports_[kind] = {kind, {}};
  if (kind == report_kind::java) {
    // Only its first frame shows that the lines before it were an exception.
    static const pattern exception =
        *pattern::of("(Exception|Error|Throwable)(:| \\[|$)|^Exception in thread ");
    const auto last_few = before.rbegin() + std::min<std::ptrdiff_t>(std::ssize(before), 4);
    const auto named = std::find_if(
        before.rbegin(), last_few, [](const std::string& each) { return exception.is_in(each); });
    const auto first = (named == last_few ? before.end() : named.base()) - 1;
    report.lines.assign(first, before.end());
    before.erase(first, before.end());
  }
  report.lines.push_back(line);
  report.before.assign(
      before.end() - static_cast<std::ptrdiff_t>(std::min(lines_before, before.size())),
      before.end());
  report.at = now;
  open_ = kind;
  return &report;
}

printed_report* report_reader::add(const std::string& line, sim::sim_time now) {
  constexpr std::size_t bytes_max = 2'000;
  constexpr std::size_t lines_max = 5'000;  // Python has 1,000 frames, of up to three lines
  std::string plain = without_colours(line.substr(0, bytes_max));
  if (plain.empty()) return nullptr;
  if (open_) {
    // A runtime prints its report at once, but a sanitizer runs a symbolizer meanwhile.
    const printed_report& report = reports_.at(*open_);
    const bool is_stale = open_ != report_kind::sanitizer && now > report.at + 2 * sim::second;
    const bool is_full = report.lines.size() >= lines_max;
    if (is_stale || is_full || !continues_report(report, plain)) open_.reset();
  }
  for (auto& [kind, report] : reports_)
    ++report.lines_after;
  printed_report* begun = nullptr;
  if (const std::optional<report_kind> kind = kind_begun_by(plain)) {
    open_.reset();
    begun = begin(*kind, plain, now);
  } else if (open_) {
    printed_report& report = reports_.at(*open_);
    report.lines.push_back(plain);
    report.at = now;
    report.lines_after = 0;
  }
  if (recent_.size() == recent_lines_max) recent_.pop_front();
  recent_.emplace_back(now, std::move(plain));
  return begun;
}

std::optional<printed_report> report_reader::take_sanitizer_report() {
  if (open_ != report_kind::sanitizer || !ends_sanitizer_report(reports_.at(*open_).lines.back()))
    return std::nullopt;
  open_.reset();
  return std::move(reports_.extract(report_kind::sanitizer).mapped());
}

std::optional<printed_report> report_reader::take_panic(int exit_code) {
  constexpr int code_of_go = 2;
  constexpr int code_of_rust = 101;
  if (exit_code != code_of_go && exit_code != code_of_rust) return std::nullopt;
  const report_kind kind = exit_code == code_of_go ? report_kind::go : report_kind::rust;
  const auto found = reports_.find(kind);
  if (found == reports_.end()) return std::nullopt;
  const auto names_goroutine = [](const std::string& line) {
    return line.starts_with("goroutine ");
  };
  if (kind == report_kind::go && std::ranges::none_of(found->second.lines, names_goroutine))
    return std::nullopt;
  if (open_ == kind) open_.reset();
  return std::move(reports_.extract(found).mapped());
}

const printed_report* report_reader::last_report(sim::sim_time now) const {
  const printed_report* last = nullptr;
  for (const auto& [kind, report] : reports_) {
    // Go goes on with the stacks of all other goroutines. Other programs also print "panic: ".
    const bool is_of_go = kind == report_kind::go;
    const bool is_whole = is_of_go ? std::ranges::any_of(report.lines, begins_goroutine)
                                   : kind != report_kind::sanitizer;
    const bool is_near = is_of_go || report.lines_after <= recent_lines_max;
    const bool is_recent = report.lines_after == 0 || now < report.at + 5 * sim::second;
    if (is_whole && is_near && is_recent && (last == nullptr || report.at > last->at))
      last = &report;
  }
  return last;
}

std::vector<std::string> report_reader::lines_since(sim::sim_time since) const {
  std::vector<std::string> lines;
  for (const auto& [at, line] : recent_)
    if (at >= since) lines.push_back(line);
  return lines;
}

}  // namespace atomix::guest
