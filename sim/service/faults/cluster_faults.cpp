// SPDX-License-Identifier: Apache-2.0
#include "sim/service/faults/cluster_faults.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <string>

namespace atomix::sim {

// A fault of links or disks acts on a server that comes back in time, so only its end can tell.
void cluster_faults::on_hosts_hit(const fault& f, const host_pairs& pairs) {
  for (host_id host = 0; f.is_step && host < cluster_.replicas(); ++host) {
    const auto has_host = [host](const auto& pair) {
      return pair.first == host || pair.second == host;
    };
    if (cluster_.is_running(host) || !std::ranges::all_of(pairs, has_host)) continue;
    world_.after(f.duration, process_id{}, [this, f, host, restarts = cluster_.restarts()] {
      if (!cluster_.is_running(host) && cluster_.restarts() == restarts)
        idle().add(f, hosts().name_of(host), "was down");
    });
  }
}

// The client still hears that old requests have arrived, while newer ones are lost.
void cluster_faults::fade_client(const fault& f) {
  const host_id client = host_of_client(f);
  link_quality late = network_.paths().normal();
  late.base = std::min(f.duration / 2, answer_delay_of(f));
  const std::string words = absl::StrCat("receives ", late.base / millisecond, " ms late");
  describe(to_string(f.kind), f.duration, {{client}, words});
  host_pairs requests;
  for (std::size_t i = 0; i < cluster_.replicas(); ++i) {
    network_.paths().set_quality(cluster_.host_of_replica(i), client, late);
    requests.emplace_back(client, cluster_.host_of_replica(i));
  }
  const fault rest = f.with_duration(f.duration - late.base);
  schedule(late.base, [this, rest, requests] { partition(rest, requests); });
  schedule(f.duration, [this, requests] {
    for (const auto& [from, to] : requests)
      network_.paths().reset_quality(to, from);
  });
}

void cluster_faults::crash(const fault& f, std::size_t replica, ending how) {
  if (!cluster_.is_running(replica)) return skip(f, replica, "was down already");
  effects().count_fired(f.kind);
  describe(f, replica, ending_words(how));
  world_.after_actor_steps(
      steps_before_crash(f), [this, kind = f.kind, replica, how, down = f.duration] {
        end_replica(kind, replica, how);
        restart(replica, how == ending::stopped ? down + time_to_hand_over + time_to_stop : down);
      });
}

void cluster_faults::crash_at_point(const fault& f, std::size_t replica, std::string_view point) {
  effects().count_fired(f.kind);
  const ending how = ending_at_point(f);
  describe(f, replica, absl::StrCat(ending_words(how), " at the fault point ", std::string{point}));
  // The current step ends first. Its writes and messages are cut off with the process.
  world_.after_actor_steps(
      1, [this, kind = f.kind, replica, how] { end_replica(kind, replica, how); });
  restart(replica, f.duration);
}

void cluster_faults::end_replica(fault_kind kind, std::size_t replica, ending how) {
  const bool led = cluster_.leader() == replica;
  const disk_counts before = cluster_.disk_of(replica).counts();
  cluster_.end(replica, how);
  const disk_counts& after = cluster_.disk_of(replica).counts();
  const bool lost_writes = after.cut_off != before.cut_off || after.pages_lost != before.pages_lost
                           || after.pages_torn != before.pages_torn;
  if (led || lost_writes) effects().count_mattered(kind);
}

void cluster_faults::restart(std::size_t replica, sim_duration after) {
  world_.after(after + 60 * millisecond, process_id{}, [this, replica] {
    if (!is_healed() || in_core(replica)) cluster_.start_again(replica);
  });
}

void cluster_faults::pause_client(const fault& f) {
  if (f.kind != fault_kind::hunted_newcomer) client_pauses_.emplace_back(f).start = world_.now();
  suspend(f, cluster_.host_of(host_of_client(f)), false);
}

bool cluster_faults::was_client_paused(std::size_t client, sim_time at) const {
  return std::any_of(client_pauses_.begin(), client_pauses_.end(), [&](const fault& f) {
    return f.target % cluster_.clients() == client && f.start <= at && at <= f.start + f.duration;
  });
}

void cluster_faults::harm_replica(const fault& f, fault_kind effect) {
  const std::size_t replica = replica_of(f);
  simulated_host& box = cluster_.host_of(replica);
  if (effect == fault_kind::paused) return suspend(f, box, stops_clock(f));
  if (has_trait<kind_facts::of_disk>(effect)) {
    const bool is_error = effect == fault_kind::failed_sync || effect == fault_kind::failed_write;
    if (is_error && !box.is_running()) return skip(f, replica);
    return harm_disk(f, effect, replica, cluster_.disk_of(replica), cluster_.manner_of(replica));
  }
  clocks_bent_at_ = std::min(clocks_bent_at_, world_.now());
  // The clock of a leader drives the log time, and that of a candidate its elections.
  change_clock(f, box, [=, this, leads = cluster_.leader() == replica, since = world_.now()] {
    return leads || (effect == fault_kind::clock_rate && active_[replica] > since);
  });
}

void cluster_faults::slow_disks(
    const fault& f, const std::vector<std::size_t>& replicas, std::uint64_t slower) {
  const char* const disks = replicas.size() == 1 ? "has a disk " : "have disks ";
  describe(
      to_string(f.kind), f.duration, {replicas, absl::StrCat(disks, slower, " times as slow")});
  std::vector<condition> worked;
  for (const std::size_t replica : replicas) {
    cluster_.manner_of(replica).slower = slower;
    worked.push_back(has_worked(cluster_.disk_of(replica)));
  }
  const auto mattered = [worked] {
    return std::any_of(worked.begin(), worked.end(), [](const condition& one) { return one(); });
  };
  undo_later(f, mattered, [this, replicas] {
    for (const std::size_t replica : replicas)
      cluster_.manner_of(replica).slower = 1;
  });
}

void cluster_faults::heal() {
  fault_actions::heal();
  set_handshake_cost(0);
  for (std::size_t i = 0; i < cluster_.replicas(); ++i) {
    cluster_.host_of(i).unpause();
    cluster_.repair_log(i);
    if (!in_core(i)) {
      leave_out(i);
      continue;
    }
    cluster_.manner_of(i).slower = 1;
    cluster_.manner_of(i).sync_takes = 0;
    cluster_.disk_of(i).forget_faults();
    cluster_.host_of(i).set_clock_rate(1'000'000);
    cluster_.install(i, program_age::newer);
    if (cluster_.is_old(i)) cluster_.end(i, ending::killed);
    cluster_.start_again(i);
  }
}

bool cluster_faults::are_all_in_core() const {
  for (std::size_t i = 0; i < cluster_.replicas(); ++i)
    if (!in_core(i)) return false;
  return true;
}

void cluster_faults::leave_out(std::size_t replica) {
  const bool is_down = ((core_ >> (replica + 32)) & 1U) != 0;
  const char* const words = is_down || cluster_.is_lost(replica) ? "stays down" : "stays cut off";
  describe("left-out", permanently, {{cluster_.host_of_replica(replica)}, words});
  if (is_down) return cluster_.end(replica, ending::power_loss);
  for (const auto& [from, to] : pairs_around(replica, hosts()))
    network_.paths().block(from, to);
}

}  // namespace atomix::sim
