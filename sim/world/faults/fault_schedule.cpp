// SPDX-License-Identifier: Apache-2.0
#include "sim/world/faults/fault_schedule.hpp"

#include "raft/base/visible_text.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace atomix::sim {
namespace {

// Returns the tag that a host must have for this step of a plan to hit it. Drawn faults have none.
std::string needed_tag(const fault& f) {
  if (f.trigger) return f.tags.awaited;
  if (f.tags.of_group == fault_tags::any) return {};
  if (f.tags.of_group.empty() || f.tags.of_others.empty())
    return f.tags.of_group + f.tags.of_others;
  return f.tags.of_group + "' beside one with '" + f.tags.of_others;
}

}  // namespace

fault_schedule::fault_schedule(node_tags& tags, hooks outside)
    : tags_(tags), hooks_(std::move(outside)) {
  tags_.listen([this](host_id host, const std::string& tag) { on_tag(host, tag); });
}

void fault_schedule::run_plan(const fault_plan& plan) {
  for (const fault& f : plan.faults) {
    if (!f.in_first_start)
      hooks_.after(f.start - std::min(f.start, hooks_.now()), [this, f] { start(f); });
  }
}

std::string fault_schedule::missed_step() const {
  if (!without_leader_.empty()) {
    return "the step at " + show_time(*without_leader_.begin())
           + " hit nobody: there was no leader";
  }
  if (missed_.empty()) return {};
  const auto& [start, tag] = *missed_.begin();
  return "the step at " + show_time(start) + " hit nobody: no node had the tag '" + visible(tag)
         + "'";
}

// Begins the fault in an event of its own, so that all faults of one moment see the same leader.
void fault_schedule::start_at_leader(const fault& f) {
  if (const auto leader = hooks_.leader()) {
    without_leader_.erase(without_leader_.find(f.start));
    return hooks_.after(
        0, [this, placed = counted_from(*leader, f, hooks_.replicas)] { hooks_.begin(placed); });
  }
  if (hooks_.now() < f.start + wait_for_leader)
    hooks_.after(20 * millisecond, [this, f] { start_at_leader(f); });
}

void fault_schedule::start(const fault& f) {
  if (f.trigger && f.tags.awaited.empty() && f.aim != fault_aim::hosts) return hooks_.begin(f);
  if (f.aim == fault_aim::role && !f.trigger) {
    without_leader_.insert(f.start);
    return start_at_leader(f);
  }
  const bool is_later_round = f.trigger && f.trigger->skip != 0;
  if (!needed_tag(f).empty() && !is_later_round) missed_.emplace(f.start, needed_tag(f));
  if (f.trigger) return waiting_.push_back(f);
  if (f.kind != fault_kind::hunted_leader || f.aim != fault_aim::hosts) return start_at_holders(f);
  hunts_.push_back({f, prng{(f.start << 8U) ^ f.detail}});
}

void fault_schedule::strike_off(const fault& f) {
  const auto [first, last] = missed_.equal_range(f.start);
  const auto found = std::find_if(first, last, [&f](auto& m) { return m.second == needed_tag(f); });
  if (found != last) missed_.erase(found);
}

// Starts `f` at the hosts that hold its tags. A host that is on both sides counts for the first
// one.
void fault_schedule::start_at_holders(const fault& f) {
  fault placed = f;
  placed.tags = {};
  if (f.tags == fault_tags{}) return hooks_.begin(placed);
  placed.group = tags_.holders(f.group, f.tags.of_group);
  placed.others = tags_.holders(f.others, f.tags.of_others);
  if (f.tags.of_group.empty()) placed.group &= ~placed.others;
  placed.others &= ~placed.group;
  if (placed.group != 0 && (placed.others != 0 || f.others == 0)) {
    strike_off(f);
    // Begin in an event of its own, so that all faults of one moment see the same tags.
    return hooks_.after(0, [this, placed] { hooks_.begin(placed); });
  }
  if (!needed_tag(f).empty() && hooks_.now() < f.start + wait_for_leader)
    hooks_.after(20 * millisecond, [this, f] { start_at_holders(f); });
}

void fault_schedule::on_tag(host_id host, const std::string& tag) {
  const sim_time now = hooks_.now();
  waiting_.remove_if([&](fault& f) {
    if (f.start + f.duration <= now) return true;
    if (!f.trigger || f.tags.awaited != tag || f.trigger->skip-- != 0) return false;
    fire(f, host);
    return true;
  });
  hunts_.remove_if([now](const hunt& h) { return h.planned.start + h.planned.duration <= now; });
  for (hunt& h : hunts_)
    strike(h, host, tag);
}

// Without a delay the fault begins right after the present step.
void fault_schedule::fire(const fault& waiting, host_id host) {
  strike_off(waiting);
  const fault_trigger trigger = waiting.trigger.value_or(fault_trigger{});
  fault due = waiting.with_duration(trigger.length);
  due.start = hooks_.now() + trigger.delay;
  due.trigger.reset();
  due.tags.awaited.clear();
  if (due.tags.of_group == waiting.tags.awaited) {  // that node, even if its tags have changed
    due.tags.of_group.clear();
    due.group = bit_of(host);
    due.others &= ~due.group;
  }
  hooks_.after(trigger.delay, [this, due] { start(due); });
}

// Only tags that a minority has are hunted, and only a minority is struck at a time. Half of the
// hosts are spared, so that the system makes progress.
void fault_schedule::strike(hunt& h, host_id host, const std::string& tag) {
  constexpr fault_kind kinds[] = {
      fault_kind::killed,
      fault_kind::power_loss,
      fault_kind::paused,
      fault_kind::isolated,
      fault_kind::cut};
  const std::uint64_t peers = h.planned.group;
  const int most = std::max(1, (std::popcount(peers) - 1) / 2);
  std::erase_if(h.struck, [now = hooks_.now()](const auto& each) { return each.second <= now; });
  if ((peers & bit_of(host)) == 0 || std::popcount(tags_.holders(peers, tag)) > most) return;
  if (std::ssize(h.struck) >= most || h.struck.contains(host) || h.rng.chance(1, 2)) return;
  fault blow{.kind = kinds[h.rng.below(std::size(kinds))], .group = bit_of(host)};
  blow.aim = fault_aim::hosts;
  blow.others = peers & ~blow.group;
  blow.duration = h.rng.between(100, 2'000) * millisecond;
  const sim_duration delay = h.rng.below(millisecond << h.rng.below(10));
  const sim_duration wait = delay * h.rng.below(2);
  blow.start = hooks_.now() + wait;
  h.struck[host] = blow.start + blow.duration;
  fault hunted = h.planned.with_duration(0);
  hunted.group = blow.group;
  hooks_.after(wait, [this, hunted, blow] {
    hooks_.begin(hunted);
    hooks_.begin(blow);
  });
}

}  // namespace atomix::sim
