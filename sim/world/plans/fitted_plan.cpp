// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/fitted_plan.hpp"

#include "sim/world/plans/node_fault_plan.hpp"
#include "sim/world/plans/plan_names.hpp"
#include "sim/world/plans/plan_round.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <map>

namespace atomix::sim {
namespace {

constexpr std::size_t usual_hosts = 3;
constexpr sim_duration time_to_recover = 3 * second;  // between rounds, and after the last step
constexpr sim_duration time_for_repeats = 20 * second;
constexpr std::size_t rounds_max = 100'000;

duration_range period_of(const plan_step& step) {
  const sim_duration usual = step.when.empty() ? step.length.most + time_to_recover : 0;
  return step.every.value_or(duration_range{usual, usual});
}

// Returns how often the step is repeated; nothing if it repeats until the end of the run.
std::optional<std::size_t> rounds_of(const plan_step& step, const plan_world& w) {
  if (step.times) return step.times;
  for (const plan_target& t : targets_of(step))
    if (t.which == plan_target::pick::each) return span_of(t, w).count;
  return step.every ? std::nullopt : std::optional<std::size_t>{1};
}

sim_time last_start(const plan_step& step, const plan_world& w) {
  return step.start().most + (rounds_of(step, w).value_or(1) - 1) * period_of(step).most;
}

void complete_sizes(const plan_file& file, plan_world& w) {
  plan_world needed{usual_hosts, usual_hosts};
  for (const plan_step& step : file.steps) {
    for (const plan_target& t : targets_of(step)) {
      if (is_of_user(t)) continue;
      std::size_t& count = t.hosts == plan_target::among::clients ? needed.clients : needed.servers;
      const std::size_t leaders = t.hosts == plan_target::among::followers ? 1 : 0;
      count = std::clamp<std::size_t>(t.number + 1 + leaders, count, 9);
    }
  }
  if (w.servers == 0) w.servers = file.servers == 0 ? needed.servers : file.servers;
  if (w.clients == 0) w.clients = file.clients == 0 ? needed.clients : file.clients;
  if (!w.has_cluster) w.servers = w.clients = 0;
  for (const plan_step& step : file.steps) {
    const bool has_known_end = rounds_of(step, w) && step.when.empty();
    const sim_duration rest = has_known_end ? time_to_recover : time_for_repeats;
    needed.time = std::max(needed.time, last_start(step, w) + step.length.most + rest);
  }
  if (w.time == 0) w.time = file.time == 0 ? std::min(needed.time, 4 * (3600 * second)) : file.time;
}

// --- What is wrong with a step. Each gives an empty text if nothing is.

std::string lack_of_kind(fault_kind kind, const std::string& name, const plan_world& w) {
  if (needs_processes(kind) && !w.has_processes)
    return name + " hits nobody: it needs an experiment with processes on the clients' machines";
  if (kind == fault_kind::interrupted_exchange && w.has_cluster && w.servers < 2)
    return name + " hits nobody: it needs two servers or more";
  const bool pauses_this_process = kind == fault_kind::client_paused && !w.has_processes;
  if (w.is_real && (!real_fault_kinds().contains(kind) || pauses_this_process))
    return "only the simulator can inject " + name;
  return {};
}

// Any node may get a tag, so for a tag it is enough that some node is a guest.
bool may_be_guest(const plan_target& t, const plan_world& w) {
  if (t.hosts == plan_target::among::nodes) return w.nodes.at(t.first_node).has_command;
  return is_of_user(t) && std::ranges::any_of(w.nodes, &user_node::has_command);
}

std::string mistake_in_target(
    const plan_action& action, const plan_target& t, const plan_world& w) {
  const std::string name = absl::StrCat("'", action.key, "' of '", t.name, "'");
  if (has_trait<kind_facts::hits_guests>(action.of_server) && !may_be_guest(t, w)) {
    return name + " is not possible: this step is for guests"
           + (w.has_cluster ? R"(. For the cluster, write random = ["dns-outage"])" : "");
  }
  if (is_of_user(t))
    return action.of_server == fault_kind::cut ? "" : lack_of_kind(action.of_server, name, w);
  const bool is_client = t.hosts == plan_target::among::clients;
  if (t.number >= span_of(t, w).count) {
    return absl::StrCat(
        name,
        " hits nobody: the number of ",
        is_client ? "clients is " : "servers is ",
        is_client ? w.clients : w.servers);
  }
  const std::optional<fault_kind> kind = is_client ? action.of_client : action.of_server;
  if (!kind) return name + " is not possible: this fault is for servers";
  if (!is_client && aims_at_client(*kind))
    return name + " is not possible: this fault is for clients";
  if (kind != fault_kind::cut && kind != fault_kind::client_cut)
    return lack_of_kind(*kind, name, w);
  if (!w.is_real || w.has_tags() || !is_client || t.which == plan_target::pick::all) return {};
  return "only the simulator can inject " + name
         + ": real clients share one link, called 'clients'";
}

std::string mistake_in_lists(const plan_step& step, const plan_world& w) {
  if (step.lists.size() < 2) return {};
  const auto targets = targets_of(step);
  const auto is_named = [](const plan_target& t) {
    return t.hosts == plan_target::among::servers && t.which == plan_target::pick::one;
  };
  if (std::ranges::any_of(targets, is_role) && std::ranges::any_of(targets, is_named))
    return "these lists take roles (leader, follower1) or names (n1), not both";
  const auto is_tag = [](const plan_target& t) {
    return t.hosts == plan_target::among::tagged;
  };
  if (std::ranges::any_of(targets, is_tag)) {
    const auto is_mixed = [&](const auto& list) {
      return list.size() > 1 && std::ranges::any_of(list, is_tag);
    };
    if (step.lists.size() > 2 || std::ranges::any_of(step.lists, is_mixed)
        || std::ranges::any_of(targets, is_role))
      return "with a tag, the step takes two lists: one tag, and another tag or names";
  }
  prng rng{1};
  for (std::size_t round = 0; round < 64; ++round)
    if (!faults_of_round(step, w, rng, {round, 0, 0}).empty()) return {};
  return "the step hits nobody: its lists cut no link";
}

// Any node may get a tag, so for a tag it is enough that some role has the command.
std::string lack_of_command(const plan_step& step, const plan_target& t, const plan_world& w) {
  const bool is_upgrade = step.action.of_server == fault_kind::upgrade;
  const auto has_command = [&](const user_node& node) {
    return is_upgrade ? node.has_upgrade : std::ranges::contains(node.actions, step.name_of_action);
  };
  const bool is_found = t.hosts == plan_target::among::nodes
                            ? has_command(w.nodes.at(t.first_node))
                            : is_of_user(t) && std::ranges::any_of(w.nodes, has_command);
  if (is_found) return {};
  const std::string key = is_upgrade ? "upgrade" : "actions." + step.name_of_action;
  return absl::Substitute("'$0' hits nobody: no role of '$1' has that key", key, t.name);
}

std::string mistake_in_step(const plan_step& step, const plan_world& w) {
  for (const plan_target& t : targets_of(step)) {
    std::string wrong = is_of_role(step.action.of_server) ? lack_of_command(step, t, w) : "";
    if (wrong.empty()) wrong = mistake_in_target(step.action, t, w);
    if (!wrong.empty()) return wrong;
  }
  for (const fault_kind kind : step.kinds) {
    const std::string name = "'" + std::string{to_string(kind)} + "'";
    if (std::string wrong = lack_of_kind(kind, name, w); !wrong.empty()) return wrong;
    if (fault_pools{w.hosts(), w.has_processes}.can_hit(kind) && !w.has_cluster) continue;
    if (!w.has_cluster) return name + " hits nobody: it is a fault of a cluster";
    if (shapes_whole_run(kind)) {
      return name
             + " shapes a whole run and cannot be a step; name it in --faults instead of a plan";
    }
  }
  if (last_start(step, w) >= w.time) {
    return absl::Substitute(
        "the step hits nobody at $0: the faults end at $1",
        show_time(last_start(step, w)),
        show_time(w.time));
  }
  return mistake_in_lists(step, w);
}

// Merges overlapping outages of a server. One that is down cannot be hit again, so its first fault
// must last for both.
void join_outages(std::vector<fault>& by_start) {
  std::map<std::size_t, fault*> last;
  for (fault& f : by_start) {
    const bool ends_server = f.kind == fault_kind::killed || f.kind == fault_kind::stopped
                             || f.kind == fault_kind::power_loss;
    if (!ends_server || f.aim != fault_aim::target || f.trigger || f.group != bit_of(f.target))
      continue;
    fault*& first = last[f.target];
    if (first == nullptr || first->start + first->duration < f.start) first = &f;
    first->duration = std::max(first->duration, f.start + f.duration - first->start);
  }
}

}  // namespace

const std::set<fault_kind>& real_fault_kinds() {
  using enum fault_kind;
  // clang-format off
  static const std::set<fault_kind> kinds{
      halves, isolated, isolated_leader, one_way, bridge, chain, star, leader_sees_few, partial,
      clients_cut, half_open, clogged, killed, stopped, paused, lossy, corrupting, slow_link,
      client_paused, process_killed, process_stopped};
  // clang-format on
  return kinds;
}

absl::StatusOr<std::shared_ptr<const fitted_plan>> fitted_plan::fit(
    absl::StatusOr<plan_file> file, plan_world world) {
  if (!file.ok()) return file.status();
  if (absl::Status named = resolve_names(*file, world); !named.ok()) return named;
  complete_sizes(*file, world);
  std::size_t rounds = 0;
  for (const plan_step& step : file->steps) {
    std::string wrong = mistake_in_step(step, world);
    rounds += rounds_of(step, world)
                  .value_or(world.time / std::max<sim_duration>(period_of(step).least, 1));
    if (wrong.empty() && rounds > rounds_max) wrong = "the steps repeat more than 100,000 times";
    if (!wrong.empty()) return plan_error(file->path, step.line, wrong);
  }
  return std::make_shared<const fitted_plan>(fitted_plan{*std::move(file), std::move(world)});
}

fault_plan fitted_plan::faults(prng rng) const {
  fault_plan plan;
  for (const plan_step& step : file_.steps) {
    prng own = rng.fork();
    const auto draw = [&own](duration_range range) {
      return own.between(range.least, range.most);
    };
    const std::size_t rounds = rounds_of(step, world_).value_or(rounds_max);
    sim_time start = draw(step.start());
    for (std::size_t round = 0; round < rounds && start < world_.time; ++round) {
      const sim_duration length = std::min(draw(step.length), world_.time - start);
      for (const fault& f : faults_of_round(step, world_, own, {round, start, length}))
        plan.faults.emplace_back(f).is_step = true;
      start += draw(period_of(step));
    }
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
  join_outages(plan.faults);
  return plan;
}

}  // namespace atomix::sim
