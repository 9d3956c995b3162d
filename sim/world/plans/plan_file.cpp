// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/plan_file.hpp"

#include "actors/base/toml_text.hpp"
#include "sim/world/plans/fault_list.hpp"

#include "raft/base/text.hpp"
#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>
#include <absl/strings/strip.h>
#include <absl/time/time.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>

namespace atomix::sim {
namespace {

constexpr std::size_t plan_bytes_max = 64U << 10U;
constexpr std::size_t plan_hosts_max = 9;
constexpr std::size_t plan_times_max = 10'000;

using form = plan_action::form;
constexpr plan_action plan_actions[] = {
    {"kill", form::targets, fault_kind::killed, fault_kind::process_killed},
    {"stop", form::targets, fault_kind::stopped, fault_kind::process_stopped},
    {"pause", form::targets, fault_kind::paused, fault_kind::client_paused},
    {"stall", form::targets, fault_kind::client_stalled, fault_kind::client_stalled},
    {"power-cut", form::targets, fault_kind::power_loss, fault_kind::process_power_loss},
    {"isolate", form::targets, fault_kind::isolated, fault_kind::client_cut},
    {"partition", form::partition},
    {"one-way", form::one_way, fault_kind::cut, fault_kind::cut, 1},
    {"slow-link", form::targets, fault_kind::slow_link, std::nullopt, 25},
    {"slow-disk", form::targets, fault_kind::slow_disk, fault_kind::process_slow_disk, 63},
    {"full-disk", form::targets, fault_kind::full_disk, fault_kind::process_full_disk},
    {"fail-sync", form::targets, fault_kind::failed_sync, fault_kind::process_failed_sync},
    {"fail-write", form::targets, fault_kind::failed_write, fault_kind::process_failed_write},
    {"clock-jump", form::targets, fault_kind::clock_jump, std::nullopt, 11},
    {"slow-clock", form::targets, fault_kind::clock_rate, std::nullopt, 0},
    {"fast-clock", form::targets, fault_kind::clock_rate, std::nullopt, 63},
    {"dns-outage", form::targets, fault_kind::dns_outage, std::nullopt, 0},
    {"dns-servfail", form::targets, fault_kind::dns_outage, std::nullopt, 1},
    {"random", form::random},
    {"upgrade", form::targets, fault_kind::upgrade, std::nullopt},
    {"actions", form::targets, fault_kind::role_action, std::nullopt},
};

[[noreturn]] void refuse_node(const toml::node& at, const std::string& what) {
  throw toml::parse_error{what.c_str(), at.source()};
}

std::string action_keys() {
  return absl::StrJoin(plan_actions, ", ", [](std::string* out, const auto& a) { *out += a.key; });
}

[[noreturn]] void refuse_step_key(const std::string& key, const toml::node& value) {
  std::vector<std::string_view> known{"at", "for", "every", "times", "when", "after"};
  for (const plan_action& action : plan_actions)
    known.emplace_back(action.key);
  refuse_node(
      value,
      "a step has no key '" + key + "'; it has at, for, every, times, when, after, " + action_keys()
          + "." + suggest_fault_name(key, known));
}

std::size_t read_count(const toml::node& value, const std::string& key, std::size_t most) {
  const std::int64_t count = value.value_exact<std::int64_t>().value_or(0);
  if (count < 1 || std::cmp_greater(count, most))
    refuse_node(value, absl::StrCat("'", key, "' takes a number from 1 to ", most));
  return static_cast<std::size_t>(count);
}

duration_range read_range(const toml::node& value, const std::string& key) {
  const absl::Duration shortest = absl::Milliseconds(key == "at" || key == "after" ? 0 : 1);
  const std::string expected = absl::StrCat(
      "'",
      key,
      "' takes a duration from ",
      absl::FormatDuration(shortest),
      R"( to 4h, in quotes, such as "500ms" or "2s")",
      key == "time" ? "" : R"(, or a range such as "1s..3s")");
  const std::vector<std::string> ends = absl::StrSplit(spelled(value.value_or("")), "..");
  const auto read = [&](const std::string& text) {
    absl::Duration d;
    if (!absl::ParseDuration(text, &d) || d < shortest || d > absl::Hours(4))
      refuse_node(value, expected);
    return static_cast<sim_duration>(absl::ToInt64Nanoseconds(d));
  };
  const duration_range range{read(ends.front()), read(ends.back())};
  if (ends.size() > (key == "time" ? 1U : 2U) || range.least > range.most)
    refuse_node(value, expected);
  return range;
}

std::string read_name(const toml::node& value) {
  std::string name = spelled(value.value_or(""));
  if (name.empty()) refuse_node(value, R"(a name in quotes is expected, such as "n1")");
  return name;
}

plan_target read_target(const toml::node& value) {
  using among = plan_target::among;
  using pick = plan_target::pick;
  const std::string name = read_name(value);
  std::vector<plan_target> known{
      {"leader", among::leader},
      {"follower", among::followers, pick::any},
      {"followers", among::followers, pick::all},
      {"any", among::servers, pick::any},
      {"each", among::servers, pick::each},
      {"servers", among::servers, pick::all},
      {"any-client", among::clients, pick::any},
      {"each-client", among::clients, pick::each},
      {"clients", among::clients, pick::all}};
  for (std::size_t i = 0; i < plan_hosts_max; ++i) {
    known.push_back({absl::StrCat("n", i + 1), among::servers, pick::one, i});
    known.push_back({absl::StrCat("c", i + 1), among::clients, pick::one, i});
    known.push_back({absl::StrCat("follower", i + 1), among::followers, pick::one, i});
  }
  const auto found = std::ranges::find(known, name, &plan_target::name);
  plan_target read = found == known.end() ? plan_target{name, among::unknown} : *found;
  read.line = value.source().begin.line;
  return read;
}

std::vector<const toml::node*> one_or_many(const toml::node& value) {
  if (!value.is_array()) return {&value};
  std::vector<const toml::node*> all;
  for (const toml::node& each : *value.as_array())
    all.push_back(&each);
  if (all.empty()) refuse_node(value, "the list is empty");
  return all;
}

std::vector<plan_target> read_targets(const toml::node& value) {
  std::vector<plan_target> all;
  for (const toml::node* each : one_or_many(value))
    all.push_back(read_target(*each));
  return all;
}

void read_action_of_role(const toml::node& value, plan_step& step) {
  if (!value.is_table() || value.as_table()->size() != 1)
    refuse_node(value, R"(a step names one action and its nodes, such as actions.compact = "db1")");
  const auto only = value.as_table()->begin();
  step.name_of_action = only->first.str();
  step.lists.push_back(read_targets(only->second));
}

void read_action(const toml::node& value, plan_step& step) {
  const form takes = step.action.takes;
  if (step.action.of_server == fault_kind::role_action) return read_action_of_role(value, step);
  if (takes == form::targets) return step.lists.push_back(read_targets(value));
  for (const toml::node* each : one_or_many(value)) {
    if (takes != form::random) {
      step.lists.push_back(read_targets(*each));
      continue;
    }
    std::set all(all_fault_kinds().begin(), all_fault_kinds().end());
    std::erase_if(all, shapes_whole_run);
    std::erase_if(all, needs_naming);
    const auto kinds = parse_fault_list(spelled(each->value_or("")), all);
    if (!kinds.ok()) refuse_node(*each, std::string{kinds.status().message()});
    if (kinds->empty()) refuse_node(*each, "'random' needs at least one kind of fault");
    step.kinds.insert(kinds->begin(), kinds->end());
  }
  if (takes == form::partition && step.lists.size() < 2)
    refuse_node(value, R"('partition' takes two or more lists, such as [["n1"], ["n2", "n3"]])");
  if (takes == form::one_way && step.lists.size() != 2)
    refuse_node(value, R"('one-way' takes senders and receivers, such as ["n1", ["n2", "n3"]])");
}

void read_step_key(const std::string& key, const toml::node& value, plan_step& step) {
  if (key == "at") {
    step.at = read_range(value, key);
  } else if (key == "for") {
    step.length = read_range(value, key);
  } else if (key == "every") {
    step.every = read_range(value, key);
  } else if (key == "when") {
    step.when = read_name(value);
  } else if (key == "after") {
    step.after = read_range(value, key);
  } else if (key == "times") {
    step.times = read_count(value, key, plan_times_max);
  } else {
    const auto* const action =
        std::ranges::find_if(plan_actions, [&key](const plan_action& a) { return key == a.key; });
    if (action == std::end(plan_actions)) refuse_step_key(key, value);
    if (*step.action.key != '\0')
      refuse_node(value, "a step has one fault; give '" + key + "' a [[step]] of its own");
    step.action = *action;
    read_action(value, step);
  }
}

plan_step read_step(const toml::node& table) {
  if (!table.is_table()) refuse_node(table, "a step begins with a line [[step]]");
  plan_step step;
  step.line = table.source().begin.line;
  for (const auto& [key, value] : *table.as_table())
    read_step_key(spelled(key.str()), value, step);
  if (*step.action.key == '\0')
    refuse_node(table, "the step has no fault; add one of " + action_keys());
  if (step.after && step.when.empty()) refuse_node(table, "'after' needs 'when'; or use 'at'");
  if (step.every && !step.when.empty())
    refuse_node(table, "a step has 'when' or 'every', not both; 'times' repeats either");
  return step;
}

void read_plan_key(const std::string& key, const toml::node& value, plan_file& plan) {
  if (key == "servers") {
    plan.servers = read_count(value, key, plan_hosts_max);
  } else if (key == "clients") {
    plan.clients = read_count(value, key, plan_hosts_max);
  } else if (key == "time") {
    plan.time = read_range(value, key).most;
  } else if (key == "step") {
    for (const toml::node* each : one_or_many(value))
      plan.steps.push_back(read_step(*each));
  } else {
    refuse_node(
        value,
        "a plan has no key '" + key
            + "'; it has servers, clients and time, and then a [[step]] for each fault");
  }
}

}  // namespace

std::string spelled(std::string_view word) {
  return absl::StrReplaceAll(absl::AsciiStrToLower(std::string{word}), {{"_", "-"}, {" ", ""}});
}

absl::Status plan_error(const std::string& path, std::size_t line, const std::string& what) {
  return absl::InvalidArgumentError(visible(absl::StrCat(path, ", line ", line, ": ", what)));
}

absl::StatusOr<plan_file> parse_plan(const std::string& bytes, const std::string& path) {
  if (bytes.size() > plan_bytes_max) return plan_error(path, 1, "a plan has at most 64 KiB");
  const auto text = decode_text(bytes);
  if (!text.ok())
    return absl::InvalidArgumentError(absl::StrCat(visible(path), ", ", text.status().message()));
  plan_file plan;
  plan.path = path;
  try {
    const toml::table table = parse_toml(*text);
    for (const auto& [key, value] : table)
      read_plan_key(spelled(key.str()), value, plan);
  } catch (const toml::parse_error& wrong) {
    return plan_error(path, wrong.source().begin.line, std::string{wrong.description()});
  }
  if (plan.steps.empty()) return plan_error(path, 1, "the plan has no [[step]]");
  return plan;
}

absl::StatusOr<plan_file> read_plan(const std::string& path) {
  std::ifstream file{path};
  std::string text(plan_bytes_max + 1, '\0');
  file.read(text.data(), std::ssize(text));
  if (!file.is_open() || file.bad()) {
    return absl::InvalidArgumentError(
        absl::StrCat("cannot read the plan '", visible(path), "': ", std::strerror(errno)));
  }
  text.resize(static_cast<std::size_t>(file.gcount()));
  return parse_plan(text, path);
}

}  // namespace atomix::sim
