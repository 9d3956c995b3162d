// SPDX-License-Identifier: Apache-2.0
// line = machine TAB program TAB kind TAB text TAB claim, each escaped as in C. The kind of a
// result is its code.
#include "sim/real/process_events.hpp"

#include "raft/base/check.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <fcntl.h>
#include <unistd.h>

namespace atomix::sim::real {
namespace {

std::string events_path(const std::string& directory) {
  return directory + "/programs.log";
}

}  // namespace

event_writer::event_writer(
    const std::string& directory, const std::string& machine, const std::string& program)
    : file_(
        ::open(events_path(directory).c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644)),
      prefix_(absl::StrCat(machine, "\t", absl::CEscape(program), "\t")) {}

event_writer::~event_writer() {
  ::close(file_);
}

void event_writer::on_result(const absl::Status& result) const {
  if (const auto broken = actors::broken_claim_in(result))
    return write("claim", broken->detail, broken->claim);
  write(std::to_string(result.raw_code()), std::string{result.message()}, {});
}

void event_writer::write(
    const std::string& kind, const std::string& text, const std::string& claim) const {
  const std::string line =
      absl::StrCat(prefix_, kind, "\t", absl::CEscape(text), "\t", absl::CEscape(claim), "\n");
  const bool is_written = ::write(file_, line.data(), line.size()) == std::ssize(line);
  ATOMIX_CHECK(is_written, "the directory of the test has room for programs.log");
}

event_reader::event_reader(const std::string& directory, findings& f, system_under_test& system)
    : findings_(f), system_(system) {
  if (!system.processes().empty()) file_.open(events_path(directory), std::ios::in | std::ios::app);
  file_.seekg(0);
}

void event_reader::read() {
  for (std::string piece; std::getline(file_, piece);) {
    partial_ += piece;
    if (!file_.eof()) on_event(std::exchange(partial_, {}));
  }
  file_.clear();
}

void event_reader::on_event(const std::string& line) {
  std::vector<std::string> fields = absl::StrSplit(line, '\t');
  if (fields.size() != 5) return;  // cut off by a kill
  for (std::string& each : fields)
    absl::CUnescape(std::string{each}, &each);
  const std::string& machine = fields[0];
  const std::string& program = fields[1];
  const std::string& kind = fields[2];
  const std::string& text = fields[3];
  world& w = findings_.where();
  const std::string name = machine + " " + program;
  if (!processes_.contains(name))
    processes_.emplace(name, known_process{{findings_, program, machine}, w.add_process(machine)});
  known_process& p = processes_.at(name);
  const auto note = [&](const std::string& words) {
    w.note(trace_kind::log, p.lane, 0, [&] { return program + ": " + visible(words); });
  };
  if (kind == "log") {
    note(text);
    return system_.on_log(machine, text);
  }
  p.is_running = kind == "start";
  if (p.is_running) {
    note("starts");
    return p.health.on_start();
  }
  int code = 0;
  if (!absl::SimpleAtoi(kind, &code)) return findings_.add(fields[4], text, machine);
  const absl::Status result{static_cast<absl::StatusCode>(code), text};
  note("returns " + result.ToString());
  p.health.on_result(result);
}

// One that was killed has not told of that, and is starting now.
void event_reader::on_healed() {
  for (auto& [name, p] : processes_) {
    p.health.on_healed();
    if (p.is_running || p.health.is_settled()) p.health.on_start();
  }
}

void event_reader::on_last_stop() {
  is_stopped_ = true;
  for (auto& [name, p] : processes_)
    p.health.on_last_stop();
}

std::string event_reader::unsettled() const {
  for (const auto& [name, p] : processes_)
    if (is_stopped_ ? p.is_running : !p.health.is_settled()) return name;
  return {};
}

}  // namespace atomix::sim::real
