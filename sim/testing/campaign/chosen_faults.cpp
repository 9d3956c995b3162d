// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/chosen_faults.hpp"

#include "sim/world/plans/fault_list.hpp"
#include "sim/world/plans/node_fault_plan.hpp"
#include "sim/world/record/escape.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>

#include <utility>

namespace atomix::testing {
namespace {

using kind_set = std::set<sim::fault_kind>;

absl::Status check_can_hit(sim::fault_kind kind, const sim::system_description& about) {
  const std::string name{to_string(kind)};
  if (sim::needs_processes(kind) && !about.has_processes) {
    return absl::InvalidArgumentError(
        absl::StrCat(
            "faults of processes hit nobody: the experiment has none on the clients' machines",
            about.nodes.empty() ? "" : ". For nodes, leave out the 'process-' of " + name));
  }
  if (about.has_cluster || sim::fault_pools{{0, 0, about.nodes}, false}.can_hit(kind))
    return absl::OkStatus();
  const std::vector<sim::user_node> any_node{{"", "", true, true}};
  const bool is_for_nodes = sim::fault_pools{{0, 0, any_node}, false}.can_hit(kind);
  return absl::InvalidArgumentError(
      absl::StrCat(
          name,
          " hits nobody: ",
          is_for_nodes ? "no role allows it, by node_options in C++ or by its keys in a system file"
                       : "it is a fault of a cluster"));
}

// Returns the kinds that "all" means in a list of faults.
kind_set all_kinds(const sim::system_description& about) {
  kind_set all;
  for (const sim::fault_kind kind : sim::known_fault_kinds()) {
    const bool is_left_out =
        about.is_users && (sim::needs_operator(kind) || sim::needs_naming(kind));
    if (!is_left_out && sim::can_be_listed(kind) && check_can_hit(kind, about).ok())
      all.insert(kind);
  }
  return all;
}

kind_set usual_kinds(const sim::system_description& about) {
  std::string list =
      "kill,stop,pause,power-cut,blackout,struck,bit-rot,stray-write,bad-sector,emptied-disk,"
      "lost-disk";
  if (about.nodes.size() > 1) {
    list +=
        ",halves,isolate,isolated-leader,one-way,bridge,ring,chain,star,leader-sees-few,partial,"
        "half-open,clogged,lossy,corrupting,slow-link,hunted-leader";
  }
  kind_set kinds = sim::parse_fault_kinds(list).value();
  std::erase_if(kinds, [&about](sim::fault_kind kind) { return !check_can_hit(kind, about).ok(); });
  return kinds;
}

absl::StatusOr<kind_set> parse_kinds(
    const std::string& text, const sim::system_description& about) {
  // The run itself reduces "all" to the kinds that apply.
  if (text == "all") return sim::parse_fault_kinds(text);
  if (text == usual_faults) return usual_kinds(about);
  return sim::parse_fault_list(text, all_kinds(about), [&about](sim::fault_kind kind) {
    return check_can_hit(kind, about);
  });
}

std::string toml_list(const std::vector<std::string>& names) {
  const auto quote = [](std::string* out, const std::string& name) {
    *out += sim::json_string(name);
  };
  return "[" + absl::StrJoin(names, ", ", quote) + "]";
}

std::string toml_step(const fault_step& step) {
  const std::string table = step.fault.starts_with("actions.") ? "actions." : "";
  std::string text =
      absl::StrCat("{", table, sim::json_string(step.fault.substr(table.size())), " = ");
  text += step.others.empty()
              ? toml_list(step.targets)
              : absl::StrCat("[", toml_list(step.targets), ", ", toml_list(step.others), "]");
  absl::StrAppend(&text, ", for = '", step.length.count(), "ms'");
  if (!step.when.empty()) absl::StrAppend(&text, ", when = ", sim::json_string(step.when));
  if (step.after.count() != 0)
    absl::StrAppend(&text, ", after = '0ms..", step.after.count(), "ms'");
  if (step.at) absl::StrAppend(&text, ", at = '", step.at->count(), "ms'");
  if (step.every) absl::StrAppend(&text, ", every = '", step.every->count(), "ms'");
  if (step.times) absl::StrAppend(&text, ", times = ", *step.times);
  return text + "}";
}

}  // namespace

std::string steps_as_toml(const std::vector<fault_step>& steps) {
  const auto write = [](std::string* out, const fault_step& step) {
    *out += toml_step(step);
  };
  return steps.empty() ? "" : "step = [" + absl::StrJoin(steps, ",\n", write) + "]\n";
}

bool may_cut_power(sim::fault_kind kind) {
  using enum sim::fault_kind;
  return kind == power_loss || kind == blackout || kind == struck || kind == hunted_leader
         || sim::damages_disk(kind);
}

absl::Status check_options(const options& how) {
  if (how.nodes > 9 || how.clients > 9) {
    return absl::InvalidArgumentError(
        "from 1 to 9 nodes and clients can run, or 0 to draw how many");
  }
  if (how.disk != "posix" && how.disk != "ext4")
    return absl::InvalidArgumentError("the disk is \"" + how.disk + "\", not posix or ext4");
  if (how.time < std::chrono::milliseconds{100})
    return absl::InvalidArgumentError("a run takes 100 ms at least");
  for (const std::chrono::milliseconds each : {how.longest_fault, how.clock_skew}) {
    if (each.count() < 0 || each > std::chrono::days{30})
      return absl::InvalidArgumentError("longest_fault and clock_skew must be from 0 to 30 days");
  }
  return absl::OkStatus();
}

absl::StatusOr<chosen_faults> choose_faults(
    const sim::system_description& about, const options& how, bool is_real) {
  auto kinds = parse_kinds(how.faults, about);
  if (!kinds.ok()) return kinds.status();
  chosen_faults chosen{*std::move(kinds), nullptr, nullptr};
  sim::plan_world world{
      how.nodes, how.clients, 0, is_real, about.has_processes, about.has_cluster, about.nodes};
  if (!how.plan_file.empty()) {
    const auto plan = sim::fitted_plan::fit(sim::read_plan(how.plan_file), world);
    if (!plan.ok()) return plan.status();
    chosen.plan = *plan;
    world = chosen.plan->world();
  } else {
    world.time = static_cast<sim::sim_duration>(how.time.count()) * sim::millisecond;
  }
  if (about.steps.empty()) return chosen;
  const auto steps = sim::fitted_plan::fit(sim::parse_plan(about.steps, "experiment::step"), world);
  if (!steps.ok()) {
    return absl::InvalidArgumentError(
        absl::StrReplaceAll(steps.status().message(), {{"::step, line ", "::step number "}}));
  }
  chosen.steps = *steps;
  return chosen;
}

}  // namespace atomix::testing
