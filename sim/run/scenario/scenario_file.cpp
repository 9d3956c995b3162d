// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/scenario_file.hpp"

#include "actors/base/version.hpp"
#include "sim/run/scenario/format_1.hpp"
#include "sim/run/scenario/placed_fault_file.hpp"
#include "sim/run/scenario/scenario_fields.hpp"

#include "instrumentation/probe.hpp"

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <stdexcept>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

using nlohmann::json;
using nlohmann::ordered_json;

constexpr int format = 2;

// Visits every scalar number of a scenario: by its name, or by its field if that depends on the
// kind of system. Reading and writing share this one table.
template <class Visit>
void each_number(scenario& s, Visit visit) {
  visit("seed", s.seed);
  visit("time_ns", s.time);
  if (s.has_cluster()) {
    visit("replicas", s.settings->replicas);
    visit("clients", s.settings->clients);
  }
  s.settings->each_number(visit);
  visit("drift_ppm", s.settings->drift_ppm);
  visit("disk_model", s.settings->disks);
  visit("disk_noise", s.settings->disk_noise);
  visit("disks_lie", s.settings->disks_lie);
  visit("delay_ns", s.network.base);
  visit("delay_tail_ns", s.network.tail);
  visit("lost_ppm", s.network.lost_ppm);
  visit("repeated_ppm", s.network.repeated_ppm);
  visit("reordered_ppm", s.network.reordered_ppm);
  visit("corrupt_ppm", s.network.corrupt_ppm);
  visit("calm_noise", s.calm_noise);
}

json names_of_nodes(const std::vector<user_node>& nodes) {
  json names = json::array();
  for (const user_node& each : nodes)
    names.push_back(each.name);
  return names;
}

struct number_writer {
  ordered_json& numbers;

  void operator()(const char* name, bool flag) const { numbers[name] = flag; }
  template <class Number>
  void operator()(const char* name, Number number) const {
    (*this)(*find_number_field(name), static_cast<std::uint64_t>(number));
  }
  void operator()(const number_field& field, std::uint64_t number) const {
    numbers[field.name] =
        field.names.empty() ? ordered_json(number) : ordered_json(field.names[number]);
  }
};

ordered_json numbers_of(scenario s) {
  ordered_json numbers;
  each_number(s, number_writer{numbers});
  return numbers;
}

// Returns the fields in front of the lists, without those that may be left out.
ordered_json head_of(const repro& r, const system_description& about) {
  ordered_json head{{"format", format}, {"version", version}};
  if (!r.check.empty()) head["check"] = r.check;
  if (!r.sentence.empty()) head["sentence"] = r.sentence;
  if (!r.bug.empty()) head["bug"] = r.bug;
  if (!r.what.nodes.empty()) head["nodes"] = names_of_nodes(r.what.nodes);
  const ordered_json defaults = numbers_of(about.blank());
  const ordered_json numbers = numbers_of(r.what);
  for (const auto& [name, value] : numbers.items()) {
    const number_field* const field = find_number_field(name);
    const bool is_needed = field != nullptr && field->when == presence::needed;
    if (is_needed || value != defaults.at(name)) head[name] = value;
  }
  return head;
}

template <class List, class Write>
std::string json_list(const char* name, const List& list, Write write) {
  std::string text = absl::StrCat("  \"", name, "\": [");
  const char* before = "\n    ";
  for (const auto& each : list) {
    absl::StrAppend(
        &text, before, write(each).dump(-1, ' ', false, json::error_handler_t::replace));
    before = ",\n    ";
  }
  return text + (list.empty() ? "]" : "\n  ]");
}

ordered_json json_of(const fault& f) {
  ordered_json j;
  j["kind"] = std::string{to_string(f.kind)};
  j["start_ns"] = f.start;
  j["duration_ns"] = f.duration;
  j["target"] = f.target;
  j["group"] = f.group;
  j["detail"] = f.detail;
  if (f.others != 0) j["others"] = f.others;
  if (f.file_work != 0) j["file_work"] = f.file_work;
  if (f.stall != 0) j["stall"] = f.stall;
  if (f.sessions != 0) j["sessions"] = f.sessions;
  if (f.skew != 0) j["skew_ns"] = f.skew;
  if (!f.action.empty()) j["action"] = f.action;
  if (f.lasting) j["lasting"] = true;
  if (f.is_step) j["step"] = true;
  if (f.in_first_start) j["in_first_start"] = true;
  if (f.aim != fault_aim::target) j["aim"] = fault_aim_names()[static_cast<std::size_t>(f.aim)];
  if (!f.tags.of_group.empty()) j["group_tag"] = f.tags.of_group;
  if (!f.tags.of_others.empty()) j["others_tag"] = f.tags.of_others;
  if (!f.trigger) return j;
  if (f.tags.awaited.empty()) j["probe"] = f.trigger->name();
  if (!f.tags.awaited.empty()) j["when"] = f.tags.awaited;
  j["skip"] = f.trigger->skip;
  j["after_ns"] = f.trigger->delay;
  j["length_ns"] = f.trigger->length;
  return j;
}

ordered_json json_of(const planned_call& c, const system_description& about) {
  ordered_json j;
  j["at_ns"] = c.at;
  if (c.program == planned_call::of_node) {
    j["node"] = c.client;
  } else {
    j["client"] = c.client;
    j["program"] = about.programs[c.program];
  }
  j["word"] = c.word;
  return j;
}

std::string quoted_choices(const std::vector<std::string>& names) {
  return absl::StrCat("one of ", absl::StrJoin(names, ", "));
}

fault_aim read_aim(scenario_fields& fields) {
  const std::string name = fields.text("aim");
  const auto& names = fault_aim_names();
  const auto found = std::find(names.begin(), names.end(), name);
  if (found == names.end()) fields.refuse("aim", name, quoted_choices(names));
  return static_cast<fault_aim>(found - names.begin());
}

fault_trigger read_probe(scenario_fields& fields) {
  const std::string name = fields.text("probe");
  for (const trigger_event event : {trigger_event::rare_probe, trigger_event::strike})
    if (const fault_trigger any{.awaits = event}; any.name() == name) return any;
  std::size_t index = 0;
  while (index < probes && probe_name(index) != name)
    ++index;
  if (index == probes) fields.refuse("probe", name, "a name that atomix sim --probes prints");
  return {.at = static_cast<probe>(index)};
}

fault_trigger read_trigger(scenario_fields& fields, fault_trigger trigger) {
  fields.read("skip", trigger.skip);
  fields.read("after_ns", trigger.delay);
  fields.read("length_ns", trigger.length);
  return trigger;
}

void expect_own_hosts(const fault& f, const host_counts& hosts, const scenario_fields& fields) {
  if (f.aim != fault_aim::hosts) {
    if (hosts.replicas == 0) fields.refuse("aim", "not hosts", "hosts, as there is no cluster");
    if (is_of_role(f.kind)) fields.refuse("aim", "not hosts", "hosts, for a command of a role");
    return;
  }
  const std::string expected = absl::StrCat("a set of the ", hosts.all(), " hosts, as bits");
  if ((f.group >> hosts.all()) != 0) fields.refuse("group", f.group, expected);
  if ((f.others >> hosts.all()) != 0 || (f.kind == fault_kind::bridge && f.others == 0))
    fields.refuse("others", f.others, expected);
}

fault read_fault(const json& j, std::string place, const host_counts& hosts) {
  scenario_fields fields{j, std::move(place)};
  fault f;
  const std::string kind = fields.text("kind");
  const auto& kinds = known_fault_kinds();
  std::vector<std::string> names(kinds.size());
  std::transform(kinds.begin(), kinds.end(), names.begin(), [](fault_kind each) {
    return std::string{to_string(each)};
  });
  const auto found = std::find(names.begin(), names.end(), kind);
  if (found == names.end()) fields.refuse("kind", kind, quoted_choices(names));
  f.kind = kinds[static_cast<std::size_t>(found - names.begin())];
  fields.read("start_ns", f.start);
  fields.read("duration_ns", f.duration);
  fields.read("target", f.target);
  fields.read("group", f.group);
  fields.read("detail", f.detail);
  fields.read("lasting", f.lasting);
  fields.read("step", f.is_step);
  fields.read("in_first_start", f.in_first_start);
  fields.read("others", f.others);
  fields.read("file_work", f.file_work);
  fields.read("stall", f.stall);
  fields.read("sessions", f.sessions);
  fields.read("skew_ns", f.skew);
  if (f.kind == fault_kind::role_action) f.action = fields.text("action");
  if (fields.has("aim")) f.aim = read_aim(fields);
  if (fields.has("group_tag")) f.tags.of_group = fields.text("group_tag");
  if (fields.has("others_tag")) f.tags.of_others = fields.text("others_tag");
  if (fields.has("when")) f.tags.awaited = fields.text("when");
  if (fields.has("when")) f.trigger = read_trigger(fields, {});
  if (fields.has("probe")) f.trigger = read_trigger(fields, read_probe(fields));
  expect_own_hosts(f, hosts, fields);
  fields.expect_no_others();
  return f;
}

planned_call read_call(
    const json& j, std::string place, std::size_t clients, const system_description& about) {
  scenario_fields fields{j, std::move(place)};
  planned_call c;
  fields.read("at_ns", c.at);
  fields.read("client", c.client);
  fields.read("word", c.word);
  if (c.client >= clients)
    fields.refuse("client", c.client, absl::StrCat("less than the number of clients, ", clients));
  const auto& names = about.programs;
  const std::string name = fields.text("program");
  const auto found = std::find(names.begin(), names.end(), name);
  if (found == names.end()) fields.refuse("program", name, quoted_choices(names));
  c.program = static_cast<std::size_t>(found - names.begin());
  fields.expect_no_others();
  return c;
}

void read_fields_of_guests(scenario_fields& fields, repro& r) {
  if (fields.has("host_files")) fields.list("host_files").get_to(r.host_files);
  r.what.placed = read_placed_faults(fields, r.what.nodes);
  if (!fields.has("node_calls")) return;
  for (const json& each : fields.list("node_calls")) {
    scenario_fields of_call{each, "node_calls[]."};
    planned_call& call = r.what.calls.emplace_back(planned_call{.program = planned_call::of_node});
    of_call.read("at_ns", call.at);
    of_call.read("node", call.client);
    of_call.read("word", call.word);
    if (call.client >= r.what.nodes.size() || r.what.nodes[call.client].calls_a_second == 0)
      of_call.refuse("node", call.client, "the position of a node that takes calls");
    of_call.expect_no_others();
  }
  std::ranges::stable_sort(r.what.calls, {}, &planned_call::at);
}

repro read_repro(const json& j, const system_description& about) {
  scenario_fields fields{j, ""};
  int written = 0;
  fields.read("format", written);
  if (written != format) fields.refuse("format", written, "1 or 2: a later version wrote the file");
  repro r;
  r.what = about.blank();
  if (fields.has("nodes") || !about.nodes.empty()) {
    const json& named = fields.list("nodes");
    const json own = names_of_nodes(about.nodes);
    if (named != own) fields.refuse("nodes", named, "those of the experiment, " + own.dump());
  }
  each_number(r.what, [&](const auto& field, auto& number) { fields.read(field, number); });
  r.what.settings->expect_sound(fields);
  const auto place_in = [](const char* list, std::size_t i) {
    return absl::StrCat(list, "[", i, "].");
  };
  const json& faults = fields.list("faults");
  for (std::size_t i = 0; i < faults.size(); ++i)
    r.what.faults.faults.push_back(read_fault(faults[i], place_in("faults", i), r.what.hosts()));
  const json& calls = fields.list("calls");
  for (std::size_t i = 0; i < calls.size(); ++i) {
    r.what.calls.push_back(
        read_call(calls[i], place_in("calls", i), r.what.settings->clients, about));
  }
  read_fields_of_guests(fields, r);
  r.written_by = fields.text("version", presence::optional);
  r.bug = fields.text("bug", presence::optional);
  r.check = fields.text("check", presence::optional);
  r.sentence = fields.text("sentence", presence::optional);
  fields.pass_over("test");  // `sim/testing` recognizes its own files by this field
  fields.expect_no_others();
  return r;
}

}  // namespace

std::string to_json(const repro& r, const system_description& about) {
  std::string text = head_of(r, about).dump(2, ' ', false, ordered_json::error_handler_t::replace);
  text.resize(text.rfind('\n'));
  const auto fault_line = [](const fault& f) {
    return json_of(f);
  };
  const auto call_line = [&](const planned_call& c) {
    return json_of(c, about);
  };
  absl::StrAppend(&text, ",\n", json_list("faults", r.what.faults.faults, fault_line));
  if (!r.what.placed.empty())
    absl::StrAppend(&text, ",\n", json_list("placed_faults", r.what.placed, json_of_placed));
  std::array<std::vector<planned_call>, 2> calls;
  for (const planned_call& c : r.what.calls)
    calls.at(c.program == planned_call::of_node ? 1 : 0).push_back(c);
  absl::StrAppend(&text, ",\n", json_list("calls", calls[0], call_line));
  if (!calls[1].empty())
    absl::StrAppend(&text, ",\n", json_list("node_calls", calls[1], call_line));
  if (!r.host_files.empty()) {
    absl::StrAppend(
        &text, ",\n", json_list("host_files", r.host_files, [](const std::string& line) {
          return json(line);
        }));
  }
  return text + "\n}\n";
}

absl::StatusOr<repro> parse_repro(std::string_view text, const system_description& about) {
  try {
    any_settings usual = about.blank().settings;
    std::vector<number_field> own;
    usual->each_number([&own](const number_field& field, std::uint64_t) { own.push_back(field); });
    json file = parse_scenario_text(text, own);
    convert_format_1(file, *usual, about.programs);
    return read_repro(file, about);
  } catch (const std::exception& wrong) {
    return absl::InvalidArgumentError(absl::StrCat("not a scenario: ", wrong.what()));
  }
}

std::string note_on_version(const repro& r) {
  if (r.written_by.empty() || r.written_by == version) return {};
  return absl::Substitute(
      "The scenario was written by version $0. It runs under the rules of version $1, so the run "
      "may differ.",
      r.written_by,
      std::string{version});
}

}  // namespace atomix::sim
