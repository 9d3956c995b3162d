// SPDX-License-Identifier: Apache-2.0
// line = TAB host TAB program TAB kind TAB text TAB name TAB f, each escaped as in C.
//
//     kind                  text               name     f
//     a status code         its message
//     claim                 what was seen      claim
//     call NUMBER           argument in EDN    object   function
//     returned NUMBER       result in EDN
//     failed NUMBER
//     start, log, tag, untag, held, not-held, warning: at most a text
#include "sim/real/process_events.hpp"

#include "sim/checker/formats/edn.hpp"
#include "sim/world/recording/recorder.hpp"

#include "raft/base/check.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/escaping.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>

namespace atomix::sim::real {
namespace {

std::string events_path(const std::string& directory) {
  return directory + "/programs.log";
}

std::string event_field(std::string_view text) {
  return "\t" + absl::CEscape({text.data(), text.size()});
}

// A value that EDN cannot read back, such as a keyword with a space, is kept as a string.
checker::value value_in_event(const std::string& text) {
  return checker::parse_value(text).value_or(checker::value{text});
}

}  // namespace

event_writer::event_writer(
    const std::string& directory, const std::string& host_name, const std::string& program)
    : file_(
          ::open(events_path(directory).c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644)),
      prefix_(event_field(host_name) + event_field(program)) {}

event_writer::~event_writer() {
  ::close(file_);
}

void event_writer::on_result(const absl::Status& result) const {
  if (const auto broken = actors::broken_claim_in(result))
    return write("claim", broken->detail, broken->claim);
  write(std::to_string(result.raw_code()), std::string{result.message()});
}

observed event_writer::begin_call(
    std::string_view object, const std::string& f, const checker::value& argument) {
  const std::string number = std::to_string(++calls_);
  write("call " + number, checker::to_text(argument), object, f);
  return observed{[this, number](bool happened, const checker::value& result) {
    write((happened ? "returned " : "failed ") + number, checker::to_text(result));
  }};
}

void event_writer::on_sometimes(std::string_view claim, bool holds) {
  const bool is_new = claims_.emplace(claim).second;
  if (holds || is_new) write(holds ? "held" : "not-held", claim);
}

void event_writer::write(
    const std::string& kind,
    std::string_view text,
    std::string_view name,
    std::string_view f) const {
  const std::string line =
      absl::StrCat(prefix_, "\t", kind, event_field(text), event_field(name), event_field(f), "\n");
  const bool is_written = ::write(file_, line.data(), line.size()) == std::ssize(line);
  ATOMIX_CHECK(is_written, "the directory of the test has room for programs.log");
}

struct event_reader::event {
  std::string host_name, program, kind, text, name, f;
};

event_reader::event_reader(
    const std::string& directory, const host_counts& hosts, findings& f, system_under_test& system)
    : findings_(f), system_(system) {
  for (const placed_program& each : place_programs(system, hosts)) {
    const std::string host_name = hosts.name_of(each.host);
    processes_.emplace(
        host_name + " " + each.program.name,
        known_process{each, {f, each.program.name, host_name}, f.where().add_process(host_name)});
  }
  if (!processes_.empty()) file_.open(events_path(directory), std::ios::in | std::ios::app);
  file_.seekg(0);
}

void event_reader::read() {
  for (std::string piece; std::getline(file_, piece);) {
    partial_ += piece;
    if (!file_.eof()) on_line(std::exchange(partial_, {}));
  }
  file_.clear();
}

// A kill may cut a line off. The next line then follows the fragment.
void event_reader::on_line(const std::string& line) {
  std::vector<std::string> fields = absl::StrSplit(line, '\t');
  event e;
  for (std::string* each : {&e.f, &e.name, &e.text, &e.kind, &e.program, &e.host_name}) {
    if (fields.empty()) return;
    absl::CUnescape(fields.back(), each);
    fields.pop_back();
  }
  const auto found = processes_.find(e.host_name + " " + e.program);
  if (found == processes_.end()) return;
  known_process& p = found->second;
  findings_.where().run_for(p.lane, [&] { on_event(p, e); });
}

void event_reader::on_event(known_process& p, const event& e) {
  if (e.kind == "log") {
    note(p, e.text);
    return system_.on_log(e.host_name, e.text);
  }
  if (e.kind == "start") {
    note(p, "starts");
    on_life(p, true);
    return p.health.on_start();
  }
  if (e.kind == "tag" || e.kind == "untag") {
    note(p, (e.kind == "tag" ? "gets the tag " : "loses the tag ") + e.text);
    return on_tag(p, e.text, e.kind == "tag");
  }
  if (e.kind == "held" || e.kind == "not-held")
    return system_.on_sometimes(e.text, e.kind == "held");
  if (e.kind == "warning") return system_.on_warning(e.text);
  if (e.kind.contains(' ')) return on_call(p, e);
  on_result(p, e);
}

// Tags end with their process, and its open calls keep an unknown outcome.
void event_reader::on_life(known_process& p, bool is_running) {
  p.is_running = is_running;
  while (!p.tags.empty())
    on_tag(p, std::string{*p.tags.begin()}, false);
  if (is_running) p.open_calls.clear();
  if (recorder* const lane = lane_of(p))
    is_running ? lane->started(p.place.host) : lane->ended(p.place.host);
}

void event_reader::on_result(known_process& p, const event& e) {
  on_life(p, false);
  int code = 0;
  if (!absl::SimpleAtoi(e.kind, &code)) return findings_.add(e.name, e.text, e.host_name);
  const absl::Status result{static_cast<absl::StatusCode>(code), e.text};
  note(p, "returns " + result.ToString());
  p.has_succeeded = result.ok();
  p.health.on_result(result);
}

void event_reader::on_tag(known_process& p, const std::string& tag, bool is_set) {
  if (is_set && !p.is_running) return;  // from a destructor
  if (is_set) p.tags.insert(tag);
  if (!is_set) p.tags.erase(tag);
  tags_.add({p.place.host, tag, is_set});
  if (recorder* const lane = lane_of(p)) lane->tagged(p.place.host, absl::StrJoin(p.tags, ", "));
}

void event_reader::on_call(known_process& p, const event& e) {
  const std::string number = e.kind.substr(e.kind.find(' '));
  if (e.kind.starts_with("call")) {
    p.open_calls.emplace(
        number, system_.begin_call(e.host_name, e.name, e.f, value_in_event(e.text)));
    return;
  }
  const auto call = p.open_calls.extract(number);
  if (!call) return;
  if (e.kind.starts_with("failed")) return call.mapped().failed();
  call.mapped().returned(value_in_event(e.text));
}

void event_reader::note(const known_process& p, const std::string& words) const {
  const process_program& program = p.place.program;
  findings_.where().note(trace_kind::log, p.lane, 0, [&] {
    return (program.is_role ? "" : program.name + ": ") + visible(words);
  });
}

recorder* event_reader::lane_of(const known_process& p) const {
  return p.place.program.is_role ? findings_.where().recording() : nullptr;
}

// A process that was killed could not report that, and is starting again now.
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
  for (const auto& [name, p] : processes_) {
    const bool is_settled = p.place.program.after_faults ? p.has_succeeded : p.health.is_settled();
    if (is_stopped_ ? p.is_running : !is_settled) return name;
  }
  return {};
}

bool event_reader::runs_program(host_id host) const {
  return std::ranges::any_of(processes_, [host](const auto& each) {
    return each.second.place.host == host && each.second.is_running;
  });
}

}  // namespace atomix::sim::real
