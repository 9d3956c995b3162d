// SPDX-License-Identifier: Apache-2.0
#include "sim/world/nodes/node_faults.hpp"

#include "sim/world/nodes/fault_history.hpp"
#include "sim/world/nodes/name_outages.hpp"

#include "raft/base/visible_text.hpp"

#include <utility>

namespace atomix::sim {
namespace {

ending ending_of_crash(const fault& f) {
  return f.kind == fault_kind::killed ? ending::killed : ending::power_loss;
}

// The fault has an effect only if a query meets it.
void fail_lookups(fault_actions& actions, name_outages& all, const fault& f) {
  const bool is_silent = silences_name_server(f);
  const char* const words =
      is_silent ? "no answer from the name server" : "SERVFAIL from the name server";
  const std::vector<host_id> hosts = hosts_in(f.group);
  actions.describe(
      to_string(f.kind),
      f.duration,
      {hosts, std::string{hosts.size() == 1 ? "gets " : "get "} + words});
  name_outages::outage& one = all.begin(f.group, is_silent);
  actions.undo_later(f, has_changed(one.queries), [&one] { one.hosts = 0; });
}

}  // namespace

void node_faults::begin(const fault& f) {
  if (has_trait<kind_facts::worsens_links>(f.kind)) return actions_.worsen_links(f);
  if (has_trait<kind_facts::partitions>(f.kind))
    return actions_.partition(f, blocked_by(f, actions_.hosts(), std::nullopt));
  if (f.kind == fault_kind::hunted_leader) return actions_.effects().count_fired(f.kind);
  if (f.kind == fault_kind::firewall) return actions_.forget_connections(f);
  if (f.kind == fault_kind::dns_outage)
    return fail_lookups(actions_, processes_.guests().shared<name_outages>(), f);
  for (const host_id host : hosts_in(f.kind == fault_kind::half_open ? f.group : 0))
    actions_.open_half(f, host);
  for (user_process* one : processes_.on(f.group))
    hit(*one, f.kind, f);
}

void node_faults::crash_in_present_call(fault f) {
  f.file_work = 1;
  for (user_process* one : processes_.on(f.group))
    await_file_call(*one, ending_of_crash(f), f);
}

void node_faults::begin_first_starts(const fault_plan& plan) {
  for (const fault& f : plan.faults) {
    for (user_process* one : processes_.on(f.in_first_start ? f.group : 0))
      await_file_call(*one, ending_of_crash(f), f);
  }
}

void node_faults::end_first_starts(const fault_plan& plan) {
  for (const fault& f : plan.faults) {
    for (user_process* one : processes_.on(f.in_first_start ? f.group : 0))
      one->storage().forget_crash(f);
  }
}

void node_faults::on_cluster_fault(const fault& f) {
  const bool is_shared = has_trait<kind_facts::of_disk>(f.kind) || f.kind == fault_kind::clock_jump
                         || f.kind == fault_kind::clock_rate;
  // The cluster may decline a read error, and its programs draw their own.
  if (f.kind == fault_kind::read_error || (!is_shared && !needs_processes(f.kind))) return;
  for (user_process* one :
       processes_.on(bit_of(is_shared ? actions_.replica_of(f) : actions_.host_of_client(f))))
    hit(*one, facts_of(f.kind).effect, f);
}

void node_faults::hit(user_process& one, fault_kind effect, const fault& f) {
  if (has_trait<kind_facts::of_disk>(effect)) {
    one.storage().end_faults_after(f.duration);
    return actions_.harm_disk(f, effect, one.host(), one.storage().media(), one.storage().manner());
  }
  switch (effect) {
    case fault_kind::killed:
      return take_down(one, ending::killed, f);
    case fault_kind::stopped:
      return take_down(one, ending::stopped, f);
    case fault_kind::power_loss:
    case fault_kind::blackout:
    case fault_kind::struck:
      return take_down(one, ending::power_loss, f);
    case fault_kind::paused:
    case fault_kind::client_stalled:
      return actions_.suspend(f, one, stops_clock(f));
    case fault_kind::clock_jump:
    case fault_kind::clock_rate:
      return actions_.change_clock(f, one, [] { return true; });
    case fault_kind::role_action:
      return start_action(one, f);
    case fault_kind::upgrade:
      return upgrade(one, f);
    default:
      if (damages_disk(effect)) damage_disk(one, f);
  }
}

void node_faults::count(const user_process& one, const fault& f, std::string words) {
  actions_.effects().count_fired(f.kind);
  actions_.describe(f, one.host(), std::move(words));
}

bool node_faults::hold_down(user_process& one, const fault& f) {
  const bool was_up = !one.is_held_down();
  one.hold_down();
  actions_.schedule(f.duration, [&one] { one.release(); });
  return was_up;
}

// Half of the crashes wait for a file call: a random moment would hardly ever hit one.
void node_faults::take_down(user_process& one, ending how, const fault& f) {
  if (crashes_only_in_file_call(f)) return strike(one, how, f);
  const char* const words = ending_words(how);
  const bool was_up = hold_down(one, f);
  if (!was_up || !waits_to_crash(f) || how == ending::stopped) {
    // A process that is held down may still wait for its crash, or be stopping.
    const bool has_effect = was_up || (how != ending::stopped && one.is_running());
    has_effect ? count(one, f, words) : actions_.skip(f, one.host(), "was down already");
    return one.crash(how);
  }
  const auto has_crashed = std::make_shared<bool>(false);
  const auto on_crash = [this, &one, f, words, has_crashed] {
    *has_crashed = true;
    count(one, f, words);
  };
  one.crash_at_file_call(how, f, on_crash);
  actions_.schedule(f.duration / 2, [&one, how, f, has_crashed, on_crash] {
    if (*has_crashed) return;
    one.storage().forget_crash(f);
    on_crash();
    one.crash(how);
  });
}

void node_faults::await_file_call(user_process& one, ending how, const fault& f) {
  one.crash_at_file_call(how, f, [this, &one, how, f] {
    if (f.in_first_start) processes_.guests().shared<fault_history>().note_crash_in_first_start();
    hold_down(one, f);
    count(one, f, std::string{ending_words(how)} + " in a file call");
  });
}

// A process that makes too few file calls during the fault does not crash.
void node_faults::strike(user_process& one, ending how, const fault& f) {
  await_file_call(one, how, f);
  actions_.schedule(f.duration, [&one, f] { one.storage().forget_crash(f); });
}

void node_faults::start_action(const user_process& one, const fault& f) {
  const std::optional<std::size_t> node = one.node();
  const char* const why = node ? processes_.guests().start_action(*node, f.action) : "is no guest";
  if (why != nullptr) return actions_.skip(f, one.host(), why);
  count(one, f, "runs " + visible(f.action));
}

// A node that is down anyway takes the second command when it returns.
void node_faults::upgrade(user_process& one, const fault& f) {
  const std::optional<std::size_t> node = one.node();
  if (!node || !processes_.guests().nodes()[*node].has_upgrade)
    return actions_.skip(f, one.host(), "has no upgrade");
  processes_.guests().upgrade(*node);
  hold_down(one, f);
  count(one, f, "is stopped for its upgrade");
  one.crash(ending::stopped);
}

// Loses a process permanently, but only if more than half of its role remains.
void node_faults::lose(user_process& one, const fault& f) {
  int margin = 0;
  for (const user_process* each : processes_.on(~std::uint64_t{0})) {
    if (each->program().name == one.program().name)
      margin += each->is_wanted() && each != &one ? 1 : -1;
  }
  if (margin <= 0) return;
  count(one, f.with_duration(permanently), "is lost, with its disk");
  one.end(ending::power_loss);
  // The other guests must not wait for it.
  if (const auto node = one.node()) processes_.guests().reach(*node, guest_phase::settled);
}

void node_faults::damage_disk(user_process& one, const fault& f) {
  if (!one.is_wanted()) return;
  if (f.kind == fault_kind::lost_disk) return lose(one, f);
  hold_down(one, f);
  one.crash(ending::power_loss);
  auto& history = processes_.guests().shared<fault_history>();
  if (f.kind == fault_kind::emptied_disk) {
    one.storage().replace();
    history.note_damage(one.storage());
    return count(one, f, "comes back with an empty disk");
  }
  const std::string words = one.storage().damage(f.kind);
  if (words.empty())
    return actions_.describe(f, one.host(), "loses power, and has no data to damage");
  history.note_damage(one.storage());
  count(one, f, "loses power, and " + words);
}

}  // namespace atomix::sim
