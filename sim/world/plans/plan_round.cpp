// SPDX-License-Identifier: Apache-2.0
#include "sim/world/plans/plan_round.hpp"

#include "sim/world/plans/node_fault_plan.hpp"

#include <algorithm>
#include <bit>

namespace atomix::sim {
namespace {

class step_round {
 public:
  step_round(const plan_step& step, const plan_world& w, prng& rng, const plan_round& round)
      : step_(step),
        world_(w),
        rng_(rng),
        number_(round.number),
        base_{
            .kind = step.action.of_server,
            .start = round.start,
            .duration = round.length,
            .detail = step.action.detail,
            .action = step.name_of_action} {}

  std::vector<fault> faults() {
    switch (step_.action.takes) {
      case plan_action::form::targets:
        for (const plan_target& t : step_.lists.front())
          hit(t);
        break;
      case plan_action::form::partition:
      case plan_action::form::one_way:
        separate(sides());
        break;
      case plan_action::form::random:
        draw();
    }
    if (!step_.when.empty()) await_tag();
    return std::move(made_);
  }

 private:
  using among = plan_target::among;
  using pick = plan_target::pick;

  // Returns the hosts of a target. Random picks in one round differ, as long as there are enough
  // hosts.
  std::uint64_t hosts_of(const plan_target& t) {
    const auto [first, count] = span_of(t, world_);
    if (t.which == pick::all) return bits_of(first, count);
    std::size_t which = t.which == pick::each ? number_ % count : t.number;
    if (t.which == pick::any) which = rng_.below(count);
    const auto bit = [&which, from = first] {
      return bit_of(from + which);
    };
    for (std::size_t i = 0; t.which == pick::any && (picked_ & bit()) != 0 && i < count; ++i)
      which = (which + 1) % count;
    picked_ |= bit();
    return bit();
  }

  static std::string tag_of(const plan_target& t) {
    return t.hosts == among::tagged ? t.name : std::string{};
  }

  void hit(const plan_target& t) {
    if (is_of_user(t)) {
      fault& f = made_.emplace_back(base_);
      f.aim = fault_aim::hosts;
      f.group = hosts_of(t);
      f.tags.of_group = tag_of(t);
      return;
    }
    for (const host_id host : hosts_in(hosts_of(t))) {
      fault& f = made_.emplace_back(base_);
      f.target = host;
      f.group = bit_of(host);
      if (is_role(t)) f.aim = fault_aim::role;
      if (t.hosts != among::clients) continue;
      f.kind = step_.action.of_client.value_or(f.kind);
      f.target -= world_.servers;
      if (f.kind == fault_kind::client_paused) f.detail = 1;  // the pause begins at once
    }
  }

  std::vector<std::uint64_t> sides() {
    std::vector<std::uint64_t> all(step_.lists.size());
    for (std::size_t i = 0; i < all.size(); ++i) {
      for (const plan_target& t : step_.lists[i])
        all[i] |= hosts_of(t);
    }
    if (std::ranges::any_of(targets_of(step_), is_of_user)) base_.aim = fault_aim::hosts;
    if (std::ranges::any_of(targets_of(step_), is_role)) base_.aim = fault_aim::role;
    base_.tags = {tag_of(step_.lists[0].front()), tag_of(step_.lists[1].front()), {}};
    return all;
  }

  void separate(const std::vector<std::uint64_t>& lists) {
    const bool has_tags = base_.tags != fault_tags{};
    if (step_.action.takes == plan_action::form::partition && !has_tags) return partition(lists);
    if (!std::has_single_bit(lists[0] | lists[1])) cut(lists[0], lists[1]);
  }

  // Two listed hosts can reach each other only if one list contains both.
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
    const auto place = static_cast<std::ptrdiff_t>(rng_.below(step_.kinds.size()));
    const fault_kind kind = *std::next(step_.kinds.begin(), place);
    const plan_limits limits{
        world_.time, std::max<std::size_t>(world_.servers, 1), world_.clients, {}};
    const fault f = draw_fault(rng_, kind, base_.start, limits).with_duration(base_.duration);
    const fault_pools pools{world_.hosts(), world_.has_processes};
    const bool hits_user = pools.can_hit(kind) && (!world_.has_cluster || rng_.chance(1, 2));
    made_.push_back(hits_user ? pools.aim(rng_, f) : f);
  }

  void await_tag() {
    const duration_range range = step_.after.value_or(duration_range{});
    const sim_duration delay = rng_.between(range.least, range.most);
    for (fault& f : made_) {
      f.tags.awaited = step_.when;
      f.trigger = fault_trigger{.skip = number_, .delay = delay, .length = f.duration};
      f.duration = world_.time - f.start;
    }
  }

  const plan_step& step_;
  const plan_world& world_;
  prng& rng_;
  std::size_t number_;
  fault base_;
  std::uint64_t picked_ = 0;
  std::vector<fault> made_;
};

}  // namespace

host_span span_of(const plan_target& t, const plan_world& w) {
  using among = plan_target::among;
  if (t.hosts == among::nodes) return {w.hosts().first_node() + t.first_node, t.nodes};
  if (t.hosts == among::tagged) return {0, w.hosts().all()};
  if (t.hosts == among::clients) return {w.servers, w.clients};
  if (t.hosts == among::followers) return {1, w.servers - 1};
  return {0, t.hosts == among::leader ? 1 : w.servers};
}

std::vector<plan_target> targets_of(const plan_step& step) {
  std::vector<plan_target> all;
  for (const auto& list : step.lists)
    all.insert(all.end(), list.begin(), list.end());
  return all;
}

bool is_role(const plan_target& t) {
  return t.hosts == plan_target::among::leader || t.hosts == plan_target::among::followers;
}

bool is_of_user(const plan_target& t) {
  return t.hosts == plan_target::among::nodes || t.hosts == plan_target::among::tagged;
}

std::vector<fault> faults_of_round(
    const plan_step& step, const plan_world& w, prng& rng, const plan_round& round) {
  return step_round{step, w, rng, round}.faults();
}

}  // namespace atomix::sim
