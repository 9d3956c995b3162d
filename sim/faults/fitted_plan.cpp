// SPDX-License-Identifier: Apache-2.0
#include "sim/faults/fitted_plan.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <bit>
#include <map>

namespace atomix::sim {
namespace {

using among = plan_target::among;
using pick = plan_target::pick;

constexpr std::size_t usual_hosts = 3;
constexpr sim_duration time_to_recover = 3 * second;  // between rounds, and after the last step
constexpr sim_duration time_for_repeats = 20 * second;
constexpr std::size_t rounds_max = 100'000;

std::vector<plan_target> targets_of(const plan_step& step) {
  std::vector<plan_target> all;
  for (const auto& list : step.lists)
    all.insert(all.end(), list.begin(), list.end());
  return all;
}

bool is_role(const plan_target& t) {
  return t.hosts == among::leader || t.hosts == among::followers;
}

struct host_span {
  std::size_t first = 0;
  std::size_t count = 0;
};

host_span span_of(const plan_target& t, const plan_world& w) {
  if (t.hosts == among::clients) return {w.servers, w.clients};
  if (t.hosts == among::followers) return {1, w.servers - 1};
  return {0, t.hosts == among::leader ? 1 : w.servers};
}

duration_range period_of(const plan_step& step) {
  const sim_duration usual = step.length.most + time_to_recover;
  return step.every.value_or(duration_range{usual, usual});
}

// None: until the end of the run.
std::optional<std::size_t> rounds_of(const plan_step& step, const plan_world& w) {
  if (step.times) return step.times;
  for (const plan_target& t : targets_of(step))
    if (t.which == pick::each) return span_of(t, w).count;
  return step.every ? std::nullopt : std::optional<std::size_t>{1};
}

sim_time last_start(const plan_step& step, const plan_world& w) {
  return step.at.most + (rounds_of(step, w).value_or(1) - 1) * period_of(step).most;
}

void complete_sizes(const plan_file& file, plan_world& w) {
  plan_world needed{usual_hosts, usual_hosts};
  for (const plan_step& step : file.steps) {
    for (const plan_target& t : targets_of(step)) {
      std::size_t& count = t.hosts == among::clients ? needed.clients : needed.servers;
      const std::size_t leaders = t.hosts == among::followers ? 1 : 0;
      count = std::clamp<std::size_t>(t.number + 1 + leaders, count, 9);
    }
  }
  if (w.servers == 0) w.servers = file.servers == 0 ? needed.servers : file.servers;
  if (w.clients == 0) w.clients = file.clients == 0 ? needed.clients : file.clients;
  for (const plan_step& step : file.steps) {
    const sim_duration rest = rounds_of(step, w) ? time_to_recover : time_for_repeats;
    needed.time = std::max(needed.time, last_start(step, w) + step.length.most + rest);
  }
  if (w.time == 0) w.time = file.time == 0 ? std::min(needed.time, 4 * (3600 * second)) : file.time;
}

// --- The faults of one round of a step

class step_round {
 public:
  step_round(const plan_step& step, const plan_world& w, prng& chance, std::size_t number)
      : step_(step), world_(w), chance_(chance), number_(number) {}

  std::vector<fault> faults(sim_time start, sim_duration length) {
    base_ = {
        .kind = step_.action.of_server,
        .start = start,
        .duration = length,
        .detail = step_.action.detail};
    switch (step_.action.takes) {
      case plan_action::form::targets:
        for (const plan_target& t : step_.lists.front())
          hit(t);
        break;
      case plan_action::form::partition:
        partition(sides());
        break;
      case plan_action::form::one_way:
        if (const auto both = sides(); !std::has_single_bit(both[0] | both[1]))
          cut(both[0], both[1]);
        break;
      case plan_action::form::random:
        draw();
    }
    return std::move(made_);
  }

 private:
  // Several draws of one round give different hosts, as far as there are any.
  std::uint64_t hosts_of(const plan_target& t) {
    const auto [first, count] = span_of(t, world_);
    if (t.which == pick::all) return ((std::uint64_t{1} << count) - 1) << first;
    std::size_t which = t.which == pick::each ? number_ % count : t.number;
    if (t.which == pick::any) which = chance_.below(count);
    const auto bit = [&which, from = first] {
      return std::uint64_t{1} << (from + which);
    };
    for (std::size_t i = 0; t.which == pick::any && (picked_ & bit()) != 0 && i < count; ++i)
      which = (which + 1) % count;
    picked_ |= bit();
    return bit();
  }

  void hit(const plan_target& t) {
    for (std::uint64_t hosts = hosts_of(t); hosts != 0; hosts &= hosts - 1) {
      fault& f = made_.emplace_back(base_);
      f.target = static_cast<std::size_t>(std::countr_zero(hosts));
      f.group = std::uint64_t{1} << f.target;
      if (is_role(t)) f.aim = fault_aim::role;
      if (t.hosts != among::clients) continue;
      f.kind = step_.action.of_client.value_or(f.kind);
      f.target -= world_.servers;
      if (f.kind == fault_kind::client_paused) f.detail = 1;  // at once
    }
  }

  std::vector<std::uint64_t> sides() {
    std::vector<std::uint64_t> all(step_.lists.size());
    for (std::size_t i = 0; i < all.size(); ++i) {
      for (const plan_target& t : step_.lists[i])
        all[i] |= hosts_of(t);
    }
    if (std::ranges::any_of(targets_of(step_), is_role)) base_.aim = fault_aim::role;
    return all;
  }

  // Two hosts that are named reach each other only if a list has both.
  void partition(const std::vector<std::uint64_t>& lists) {
    const auto reached_by = [&lists](std::uint64_t hosts) {
      std::uint64_t all = 0;
      for (const std::uint64_t list : lists)
        all |= (list & hosts) == 0 ? 0 : list;
      return all;
    };
    const auto first_of = [](std::uint64_t hosts) {
      return hosts & ~(hosts - 1);
    };
    for (std::uint64_t left = reached_by(~std::uint64_t{0}); left != 0;) {
      const std::uint64_t reached = reached_by(first_of(left));
      std::uint64_t alike = 0;
      for (std::uint64_t rest = left; rest != 0; rest &= rest - 1)
        alike |= reached_by(first_of(rest)) == reached ? first_of(rest) : 0;
      left &= ~alike;
      if ((left & ~reached) != 0) cut(alike, left & ~reached);
    }
  }

  void cut(std::uint64_t from, std::uint64_t to) {
    fault& f = made_.emplace_back(base_);
    f.group = from;
    f.others = to;
  }

  void draw() {
    const auto place = static_cast<std::ptrdiff_t>(chance_.below(step_.kinds.size()));
    const plan_limits limits{world_.time, world_.servers, world_.clients, {}};
    const fault f =
        draw_fault(chance_, *std::next(step_.kinds.begin(), place), base_.start, limits);
    made_.push_back(f.with_duration(base_.duration));
  }

  const plan_step& step_;
  const plan_world& world_;
  prng& chance_;
  std::size_t number_;
  fault base_;
  std::uint64_t picked_ = 0;
  std::vector<fault> made_;
};

// --- What is wrong with a step. Each gives an empty text if nothing is.

std::string lack_of_kind(fault_kind kind, const std::string& name, const plan_world& w) {
  if (needs_processes(kind) && !w.has_processes)
    return name + " hits nobody: it needs an experiment with processes on the clients' machines";
  const bool pauses_this_process = kind == fault_kind::client_paused && !w.has_processes;
  if (w.is_real && (!real_fault_kinds().contains(kind) || pauses_this_process))
    return "only the simulator can inject " + name;
  return {};
}

std::string mistake_in_target(
    const plan_action& action, const plan_target& t, const plan_world& w) {
  const std::string name = absl::StrCat("'", action.key, "' of '", t.name, "'");
  const bool is_client = t.hosts == among::clients;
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
  if (!w.is_real || !is_client || t.which == pick::all) return {};
  return "only the simulator can inject " + name
         + ": real clients share one link, called 'clients'";
}

std::string mistake_in_lists(const plan_step& step, const plan_world& w) {
  if (step.lists.size() < 2) return {};
  const auto targets = targets_of(step);
  const auto is_named = [](const plan_target& t) {
    return t.hosts == among::servers && t.which == pick::one;
  };
  if (std::ranges::any_of(targets, is_role) && std::ranges::any_of(targets, is_named))
    return "these lists take roles (leader, follower1) or names (n1), not both";
  prng chance{1};
  for (std::size_t round = 0; round < 64; ++round)
    if (!step_round{step, w, chance, round}.faults(0, 0).empty()) return {};
  return "the step hits nobody: its lists cut no link";
}

std::string mistake_in_step(const plan_step& step, const plan_world& w) {
  for (const plan_target& t : targets_of(step))
    if (std::string wrong = mistake_in_target(step.action, t, w); !wrong.empty()) return wrong;
  for (const fault_kind kind : step.kinds) {
    const std::string name = "'" + std::string{to_string(kind)} + "'";
    if (std::string wrong = lack_of_kind(kind, name, w); !wrong.empty()) return wrong;
    if (needs_operator(kind) || costs_replicas(kind) || kind == fault_kind::hunted_newcomer)
      return name + " shapes a whole run and cannot be a step; name it in --faults instead";
  }
  if (last_start(step, w) >= w.time) {
    return absl::StrCat(
        "the step hits nobody at ",
        show_time(last_start(step, w)),
        ": the faults end at ",
        show_time(w.time));
  }
  return mistake_in_lists(step, w);
}

// A server that is down cannot be hit again, so its first fault must last for both.
void join_outages(std::vector<fault>& by_start) {
  std::map<std::size_t, fault*> last;
  for (fault& f : by_start) {
    const bool ends_server = f.kind == fault_kind::killed || f.kind == fault_kind::stopped
                             || f.kind == fault_kind::power_loss;
    if (!ends_server || f.aim == fault_aim::role || f.group != std::uint64_t{1} << f.target)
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
  complete_sizes(*file, world);
  std::size_t rounds = 0;
  for (const plan_step& step : file->steps) {
    std::string wrong = mistake_in_step(step, world);
    rounds += rounds_of(step, world).value_or(world.time / period_of(step).least);
    if (wrong.empty() && rounds > rounds_max) wrong = "the steps repeat more than 100,000 times";
    if (!wrong.empty()) return plan_error(file->path, step.line, wrong);
  }
  return std::make_shared<const fitted_plan>(fitted_plan{*std::move(file), world});
}

fault_plan fitted_plan::faults(prng chance) const {
  fault_plan plan;
  for (const plan_step& step : file_.steps) {
    prng own = chance.fork();
    const auto draw = [&own](duration_range range) {
      return own.between(range.least, range.most);
    };
    const std::size_t rounds = rounds_of(step, world_).value_or(rounds_max);
    sim_time start = draw(step.at);
    for (std::size_t round = 0; round < rounds && start < world_.time; ++round) {
      const sim_duration length = std::min(draw(step.length), world_.time - start);
      for (const fault& f : step_round{step, world_, own, round}.faults(start, length))
        plan.faults.push_back(f);
      start += draw(period_of(step));
    }
  }
  std::ranges::stable_sort(plan.faults, {}, &fault::start);
  join_outages(plan.faults);
  return plan;
}

std::string missed_steps_text(const std::multiset<sim_time>& starts) {
  if (starts.empty()) return {};
  return "the step at " + show_time(*starts.begin()) + " hit nobody: there was no leader";
}

}  // namespace atomix::sim
