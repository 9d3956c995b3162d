// SPDX-License-Identifier: Apache-2.0
#include "sim/nodes/node_faults.hpp"

#include <absl/strings/str_cat.h>

#include <map>
#include <utility>

namespace atomix::sim {

void node_faults::begin(const fault& f) {
  switch (f.kind) {
    case fault_kind::clogged:
    case fault_kind::lossy:
    case fault_kind::corrupting:
    case fault_kind::slow_link:
      return actions_.worsen_links(f);
    case fault_kind::hunted_leader:
      return actions_.effects().count_fired(f.kind);
    case fault_kind::half_open:
      for (const host_id host : hosts_in(f.group))
        actions_.open_half(f, host);
      return;
    default:
      actions_.partition(f, blocked_by(f, actions_.hosts(), std::nullopt));
      for (user_process* one : processes_.on(f.group))
        hit(*one, f.kind, f);
  }
}

void node_faults::on_cluster_fault(const fault& f) {
  using enum fault_kind;
  static const std::map<fault_kind, fault_kind> effects{
      {process_killed, killed},
      {process_stopped, stopped},
      {process_power_loss, power_loss},
      {process_failed_sync, failed_sync},
      {process_failed_write, failed_write},
      {process_full_disk, full_disk},
      {process_slow_disk, slow_disk},
      {failed_sync, failed_sync},
      {failed_write, failed_write},
      {full_disk, full_disk},
      {slow_disk, slow_disk},
      {clock_jump, clock_jump},
      {clock_rate, clock_rate}};
  const auto effect = effects.find(f.kind);
  if (effect == effects.end()) return;
  const host_counts hosts = actions_.hosts();
  const host_id host =
      needs_processes(f.kind) ? hosts.replicas + f.target % hosts.clients : actions_.replica_of(f);
  for (user_process* one : processes_.on(bit_of(host)))
    hit(*one, effect->second, f);
}

void node_faults::hit(user_process& one, fault_kind effect, const fault& f) {
  switch (effect) {
    case fault_kind::killed:
      return take_down(one, ending::killed, f);
    case fault_kind::stopped:
      return take_down(one, ending::stopped, f);
    case fault_kind::power_loss:
    case fault_kind::blackout:
      return take_down(one, ending::power_loss, f);
    case fault_kind::struck:
      return strike(one, f);
    case fault_kind::paused:
    case fault_kind::client_stalled:
      return suspend(one, f);
    case fault_kind::clock_jump:
    case fault_kind::clock_rate:
      return change_clock(one, f);
    case fault_kind::slow_disk:
    case fault_kind::failed_sync:
    case fault_kind::failed_write:
    case fault_kind::full_disk:
      return harm_disk(one, effect, f);
    default:
      if (costs_replicas(effect) || effect == fault_kind::emptied_disk) damage_disk(one, f);
  }
}

void node_faults::describe(const user_process& one, const fault& f, std::string words) const {
  // A replica's fault is described elsewhere.
  const bool is_replica = one.host() < actions_.hosts().replicas;
  if (!is_replica)
    actions_.describe(to_string(f.kind), f.duration, {{one.host()}, std::move(words)});
}

void node_faults::count(const user_process& one, const fault& f, std::string words) {
  actions_.effects().count_fired(f.kind);
  describe(one, f, std::move(words));
}

bool node_faults::hold_down(user_process& one, const fault& f) {
  const bool was_up = !one.is_held_down();
  one.hold_down();
  actions_.schedule(f.duration, [&one] { one.release(); });
  return was_up;
}

// Half of the crashes wait for a file call: a random moment would hardly ever hit one.
void node_faults::take_down(user_process& one, ending how, const fault& f) {
  const char* const words = how == ending::power_loss ? "loses power"
                            : how == ending::killed   ? "killed"
                                                      : "stopped";
  const bool was_up = hold_down(one, f);
  if (!was_up || f.detail % 2 == 0 || how == ending::stopped || f.kind == fault_kind::blackout) {
    if (was_up) count(one, f, words);
    return one.crash(how);
  }
  const auto has_crashed = std::make_shared<bool>(false);
  const auto on_crash = [this, &one, f, words, has_crashed] {
    *has_crashed = true;
    count(one, f, words);
  };
  one.crash_at_file_call(how, f.detail / 2 % 4, on_crash);
  actions_.schedule(f.duration / 2, [&one, how, has_crashed, on_crash] {
    if (*has_crashed) return;
    one.storage().at_call(0, nullptr);
    on_crash();
    one.crash(how);
  });
}

// A process that makes too few file calls during the fault does not crash.
void node_faults::strike(user_process& one, const fault& f) {
  one.crash_at_file_call(ending::power_loss, f.detail % 16, [this, &one, f] {
    hold_down(one, f);
    count(one, f, "loses power in a file call");
  });
  actions_.schedule(f.duration, [&one] { one.storage().at_call(0, nullptr); });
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
}

void node_faults::damage_disk(user_process& one, const fault& f) {
  if (!one.is_wanted()) return;
  if (f.kind == fault_kind::lost_disk) return lose(one, f);
  hold_down(one, f);
  one.crash(ending::power_loss);
  if (f.kind == fault_kind::emptied_disk) {
    one.storage().replace();
    return count(one, f, "comes back with an empty disk");
  }
  const std::string words = one.storage().damage(f.kind);
  if (words.empty()) return describe(one, f, "loses power, and has no data to damage");
  count(one, f, "loses power, and " + words);
}

void node_faults::suspend(user_process& one, const fault& f) {
  if (!one.is_running()) return;
  const bool stalls = f.kind == fault_kind::client_stalled;
  const bool is_frozen = f.detail % 2 == 1;
  const char* const pause = is_frozen ? "paused, with its clock stopped" : "paused";
  describe(one, f, stalls ? "has a stalled event loop" : pause);
  stalls ? one.stall() : one.pause();
  actions_.undo_later(
      f,
      [&one] { return one.is_held_up(); },
      [&one, stalls, is_frozen] { stalls ? one.unstall() : one.unpause(is_frozen); });
}

void node_faults::change_clock(user_process& one, const fault& f) {
  if (!one.is_running()) return;
  if (f.kind == fault_kind::clock_rate) {
    count(one, f, absl::StrCat("has a clock at ", clock_rate_of(f) / 10'000, " % of normal speed"));
    one.set_clock_rate(clock_rate_of(f));
    return actions_.schedule(f.duration, [&one] { one.set_clock_rate(1'000'000); });
  }
  const clock_step step = clock_step_of(f);
  const char* const words =
      step.is_back ? "has its time of day set back by " : "has its clock jump ahead by ";
  count(one, f.with_duration(0), absl::StrCat(words, step.by / millisecond, " ms"));
  one.step_clock(step);
}

void node_faults::harm_disk(user_process& one, fault_kind effect, const fault& f) {
  const absl::Status error = absl::InternalError("The device reports an error.");
  disk& media = one.storage().media();
  condition mattered = has_changed(media.counts().failed_writes);
  if (effect == fault_kind::failed_sync) {
    describe(one, f, "will fail its next sync");
    media.fail_next_sync(error);
    mattered = has_changed(media.counts().failed_syncs);
  } else if (effect == fault_kind::failed_write) {
    describe(one, f, "will fail its next write");
    media.fail_next_write(error);
  } else if (effect == fault_kind::full_disk) {
    describe(one, f, "has a full disk");
    media.space_bytes(media.used_bytes());
  } else {
    one.storage().manner().slower = 4 + f.detail * f.detail / 4;
    describe(one, f, absl::StrCat("has a disk ", one.storage().manner().slower, " times as slow"));
    mattered = has_changed(media.counts().writes);
  }
  one.storage().end_faults_after(f.duration);
  actions_.undo_later(f, std::move(mattered), [&one, &media] {
    media.forget_faults();
    one.storage().manner().slower = 1;
  });
}

}  // namespace atomix::sim
