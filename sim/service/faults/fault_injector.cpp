// SPDX-License-Identifier: Apache-2.0
#include "sim/service/faults/fault_injector.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>

namespace atomix::sim {

fault_injector::fault_injector(
    world& w, network& n, cluster& c, cluster_faults& actions, fault_operator& o)
    : world_(w),
      cluster_(c),
      actions_(actions),
      operator_(o),
      exchanges_(w, n, c, actions),
      listener_before_(listen_to_fault_points(this)) {
  cluster_.properties().watch_by(this);
}

fault_injector::~fault_injector() {
  cluster_.properties().watch_by(nullptr);
  listen_to_fault_points(listener_before_);
  listen_to_probes(probe_listener_before_);
}

void fault_injector::start_now(const fault& f) {
  if (!f.trigger) return start(f, std::nullopt);
  std::erase_if(
      waiting_, [this](const auto& w) { return w.first.start + w.first.duration <= world_.now(); });
  waiting_.emplace_back(f, *f.trigger);
}

std::optional<host_id> fault_injector::running_host() const {
  for (host_id host = 0; host < cluster_.replicas() + cluster_.clients(); ++host)
    if (cluster_.host_of(host).runs(world_.running())) return host;
  return std::nullopt;
}

void fault_injector::reached(probe what) {
  constexpr std::uint64_t rare_times_max = 2;
  const bool is_rare = ++times_reached_.at(static_cast<std::size_t>(what)) <= rare_times_max;
  const auto is_awaited = [what, is_rare](const fault_trigger& t) {
    if (t.awaits == trigger_event::named_probe) return t.at == what;
    return is_rare && t.awaits == trigger_event::rare_probe;
  };
  if (std::ranges::none_of(waiting_, is_awaited, &waiting_fault::second)) return;
  if (const auto source = running_host()) fire_if_due(is_awaited, *source);
}

void fault_injector::fire_if_due(
    absl::FunctionRef<bool(const fault_trigger&)> is_awaited, host_id source) {
  for (auto each = waiting_.begin(); each != waiting_.end();) {
    const bool is_due = is_awaited(each->second) && each->second.skip-- == 0;
    if (is_due) fire(each->first, each->second, source);
    each = is_due ? waiting_.erase(each) : each + 1;
  }
}

/// Without a delay the fault begins right after the present step, before its messages have left.
void fault_injector::fire(const fault& planned, const fault_trigger& trigger, host_id source) {
  const auto begin = [this, planned, length = trigger.length, source] {
    const sim_time end = planned.start + planned.duration;
    if (end <= world_.now()) return;
    fault due = planned.with_duration(std::min(length, end - world_.now()));
    due.start = world_.now();
    start(due, source);
    fire_if_due([](const fault_trigger& t) { return t.awaits == trigger_event::strike; }, source);
  };
  if (trigger.delay == 0) return world_.after_actor_steps(1, begin);
  world_.after(trigger.delay, process_id{}, begin);
}

void fault_injector::start(const fault& planned, std::optional<host_id> source) {
  if (actions_.is_healed()) return;
  const fault f = aimed(planned, source);
  world_.note(trace_kind::fault, process_id{}, static_cast<std::uint64_t>(f.kind), [&] {
    const auto at = f.trigger ? " at " + f.trigger->name() : "";
    return absl::StrFormat("%s target=%d group=%d%s", facts_of(f.kind).name, f.target, f.group, at);
  });
  if (share_) share_(f);
  if (has_trait<kind_facts::partitions>(f.kind))
    return actions_.partition(f, blocked_by(f, actions_.hosts(), cluster_.leader()));
  if (has_trait<kind_facts::worsens_links>(f.kind)) return actions_.worsen_links(f);
  if (f.kind == fault_kind::read_error) return members_.fail_reads(f);
  if (has_trait<kind_facts::of_disk>(f.kind)) return actions_.harm_replica(f, f.kind);
  if (f.kind == fault_kind::interrupted_exchange) return exchanges_.begin(f);
  if (is_of_connecting(f.kind)) return actions_.hinder_connecting(f);
  if (!needs_processes(f.kind)) begin(f);
}

std::optional<std::size_t> fault_injector::replica_for(
    fault_aim aim, std::optional<host_id> source) const {
  if (aim == fault_aim::target) return std::nullopt;
  if (aim == fault_aim::source && source && *source < cluster_.replicas()) return source;
  if (aim == fault_aim::source || aim == fault_aim::leader) return cluster_.leader();
  const node_id wanted = aim == fault_aim::successor ? successor_ : learner_;
  for (std::size_t i = 0; i < cluster_.replicas(); ++i) {
    if (cluster_.number_of(i) == wanted) return i;
  }
  return std::nullopt;
}

fault fault_injector::aimed(fault f, std::optional<host_id> source) const {
  if (aims_at_client(f.kind)) {
    if (f.aim == fault_aim::source && source && *source >= cluster_.replicas())
      f.target = *source - cluster_.replicas();
    return f;
  }
  const auto replica = replica_for(lasts_at_leader(f) ? fault_aim::leader : f.aim, source);
  if (!replica) return f;
  f.target = *replica;
  if (hits_group(f.kind) || f.lasting) f.group = bit_of(*replica);
  return f;
}

void fault_injector::begin(const fault& f) {
  switch (f.kind) {
    case fault_kind::half_open:
      return actions_.open_half(f, actions_.replica_of(f));
    case fault_kind::firewall:
      return actions_.forget_connections(f);
    case fault_kind::client_reset:
      return actions_.open_half(f, actions_.host_of_client(f));
    case fault_kind::killed:
      return crash_group(f, f.group, ending::killed);
    case fault_kind::power_loss:
      return crash_group(f, f.group, ending::power_loss);
    case fault_kind::blackout:
      return crash_group(f, ~std::uint64_t{0}, ending::power_loss);
    case fault_kind::stopped:
      return actions_.crash(f, actions_.replica_of(f), ending::stopped);
    case fault_kind::struck:
      return arm(f);
    case fault_kind::paused:
    case fault_kind::clock_jump:
    case fault_kind::clock_rate:
      return actions_.harm_replica(f, f.kind);
    case fault_kind::client_paused:
      return pauses_before_answer(f) ? hunt(f) : actions_.pause_client(f);
    case fault_kind::client_stalled:
      return actions_.pause_client(f);
    case fault_kind::client_fading:
      return actions_.fade_client(f);
    case fault_kind::hunted_leader:
    case fault_kind::hunted_candidate:
    case fault_kind::hunted_newcomer:
      return hunt(f);
    case fault_kind::bit_rot:
      return members_.damage_log(f, damage_kind::flipped_bit);
    case fault_kind::stray_write:
      return members_.damage_log(f, damage_kind::stray_write);
    case fault_kind::bad_sector:
      return members_.damage_log(f, damage_kind::bad_sector);
    case fault_kind::lost_disk:
      return members_.lose_disk(f);
    case fault_kind::emptied_disk:
      return members_.empty_disk(f);
    case fault_kind::moved_member:
      return members_.move_member(f);
    default:
      return operator_.begin(f);
  }
}

void fault_injector::crash_group(const fault& f, std::uint64_t group, ending how) {
  for (std::size_t i = 0; i < cluster_.replicas(); ++i) {
    if (((group >> i) & 1U) != 0) actions_.crash(f, i, how);
  }
}

void fault_injector::stepped(const raft::status& now, const raft::effects& out) {
  operator_.stepped(now, out);
  if (now.role == raft::role_name::follower) return;
  if (now.role == raft::role_name::learner) learner_ = now.self;
  if (!now.successor.is_none()) successor_ = now.successor;
  const std::size_t replica = cluster_.replica_of(now.self);
  actions_.note_active(replica);
  hunts_.remove_if([this](const leader_hunt& h) { return h.is_over() || actions_.is_healed(); });
  for (leader_hunt& h : hunts_)
    h.stepped(replica, now, out);
}

// A replica that reaches no fault point during the fault does not crash.
void fault_injector::arm(const fault& f) {
  const std::size_t replica = actions_.replica_of(f);
  armed_[replica] = {f, 0};
  world_.after(f.duration, process_id{}, [this, replica] { armed_.erase(replica); });
}

std::map<std::string, std::uint64_t> fault_injector::points() const {
  std::map<std::string, std::uint64_t> sorted;
  for (const passed_point& p : points_)
    sorted.emplace(p.name, p.times);
  for (const auto& [name, times] : exchanges_.restarts())
    sorted.emplace("exchange." + name, times);
  return sorted;
}

void fault_injector::reached(std::string_view point) {
  auto passed = std::ranges::find(points_, point, &passed_point::name);
  if (passed == points_.end()) passed = points_.insert(passed, {point, 0});
  ++passed->times;
  if (armed_.empty() || actions_.is_healed()) return;
  const auto here = std::find_if(armed_.begin(), armed_.end(), [&](const auto& each) {
    return cluster_.host_of(each.first).runs(world_.running());
  });
  if (here == armed_.end()) return;
  // Crash at one fault point in four, so that it is not always the first.
  prng which{here->second.planned.detail + ++here->second.passed};
  if (!which.chance(1, 4)) return;
  actions_.crash_at_point(here->second.planned, here->first, point);
  armed_.erase(here);
}

}  // namespace atomix::sim
