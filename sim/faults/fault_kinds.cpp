// SPDX-License-Identifier: Apache-2.0
#include "sim/faults/fault_plan.hpp"

#include <absl/strings/str_format.h>
#include <absl/strings/str_split.h>

#include <algorithm>

namespace atomix::sim {
namespace {

namespace table {
using enum fault_kind;
using enum kind_facts::trait;
constexpr kind_facts known_kinds[] = {
    {halves, "halves", 200, 6'000, partitions | hits_computers},
    {isolated, "isolated", 200, 6'000, partitions | hits_computers},
    {isolated_leader, "isolated-leader", 200, 6'000, partitions | hits_computers},
    {one_way, "one-way", 200, 6'000, partitions | hits_computers},
    {bridge, "bridge", 200, 6'000, partitions | hits_computers},
    {ring, "ring", 200, 6'000, partitions | hits_computers},
    {chain, "chain", 200, 6'000, partitions | hits_computers},
    {star, "star", 200, 6'000, partitions | hits_computers},
    {leader_sees_few, "leader-sees-few", 200, 6'000, partitions | hits_computers},
    {partial, "partial", 200, 6'000, partitions | hits_computers},
    {client_cut, "client-cut", 200, 9'000, partitions | of_client},
    {clients_cut, "clients-cut", 200, 9'000, partitions},
    {half_open, "half-open", 1, 1, hits_computers},
    {clogged, "clogged", 50, 3'000, worsens_links | hits_computers},
    {killed, "killed", 20, 4'000, hits_nodes},
    {power_loss, "power-loss", 20, 4'000, hits_nodes},
    {blackout, "blackout", 50, 2'000, hits_nodes},
    {struck, "struck", 20, 2'000, hits_nodes},
    {stopped, "stopped", 20, 4'000, hits_nodes},
    {paused, "paused", 50, 3'000, hits_nodes},
    {clock_jump, "clock-jump", 1, 1, hits_computers},
    {clock_rate, "clock-rate", 500, 6'000, hits_computers},
    {lossy, "lossy", 200, 6'000, worsens_links | hits_computers},
    {corrupting, "corrupting", 200, 6'000, worsens_links | hits_computers},
    {slow_link, "slow-link", 200, 6'000, worsens_links | hits_computers},
    {slow_disk, "slow-disk", 200, 6'000, of_disk | hits_computers},
    {failed_sync, "failed-sync", 500, 3'000, of_disk | hits_computers},
    {failed_write, "failed-write", 500, 3'000, of_disk | hits_computers},
    {full_disk, "full-disk", 200, 4'000, of_disk | hits_computers},
    {hunted_leader, "hunted-leader", 1'000, 8'000, hits_nodes},
    {hunted_candidate, "hunted-candidate", 1'000, 8'000},
    {bit_rot, "bit-rot", 300, 3'000, costs_replicas},
    {stray_write, "stray-write", 300, 3'000, costs_replicas},
    {bad_sector, "bad-sector", 300, 3'000, costs_replicas},
    {lost_disk, "lost-disk", 1, 1, costs_replicas},
    {client_paused, "client-paused", 50, 9'000, of_client},
    {client_fading, "client-fading", 1'000, 9'000, of_client},
    {client_reset, "client-reset", 1, 1, of_client},
    {hunted_newcomer, "hunted-newcomer", 4'000, 14'000},
    {emptied_disk, "emptied-disk", 20, 4'000, changes_members},
    {removed_member, "removed-member", 20, 4'000, changes_members},
    {moved_member, "moved-member", 20, 2'000, changes_members},
    {client_stalled, "client-stalled", 200, 10'000, of_client},
    {thin_link, "thin-link", 1'000, 9'000, of_connecting},
    {slow_handshakes, "slow-handshakes", 1'000, 9'000, of_connecting},
    {stale_dns, "stale-dns", 200, 3'000, of_connecting},
    {dns_outage, "dns-outage", 500, 6'000, of_connecting},
    {interrupted_exchange, "interrupted-exchange", 4'000, 16'000, of_connecting},
    {slow_disks, "slow-disks", 1'000, 6'000, by_operator},
    {damaged_snapshot, "damaged-snapshot", 6'000, 20'000, changes_members | by_operator},
    {disk_put_back, "disk-put-back", 1'000, 6'000, changes_members | by_operator},
    {emptied_founder, "emptied-founder", 500, 4'000, changes_members | by_operator},
    {twin, "twin", 500, 9'000, changes_members | by_operator},
    {wrong_address, "wrong-address", 1'000, 5'000, changes_members | by_operator},
    {cloned_disks, "cloned-disks", 500, 3'000, by_operator},
    {older_snapshot, "older-snapshot", 1'000, 6'000, by_operator},
    {second_cluster, "second-cluster", 1'000, 3'000, by_operator},
    {older_program, "older-program", 500, 3'000, by_operator},
    {inspection, "inspection", 1, 1, by_operator},
    {restored_backup, "restored-backup", 1, 1, by_operator},
    {recovered_disk, "recovered-disk", 1, 1, by_operator},
    {transferred_leader, "transferred-leader", 20, 4'000, by_operator},
    {replaced_member, "replaced-member", 20, 4'000, changes_members | by_operator},
    {maintenance, "maintenance", 1, 1, changes_members | by_operator},
    {late_keep_alive, "late-keep-alive", 1, 1, changes_members | by_operator},
    {greedy_client, "greedy-client", 1, 1, by_operator},
    {damaged_file, "damaged-file", 1'000, 4'000, changes_members | by_operator},
    {process_killed, "process-killed", 20, 6'000, of_process, killed},
    {process_stopped, "process-stopped", 20, 6'000, of_process, stopped},
    {process_power_loss, "process-power-loss", 20, 6'000, of_process, power_loss},
    {process_failed_sync, "process-failed-sync", 500, 3'000, of_process, failed_sync},
    {process_failed_write, "process-failed-write", 500, 3'000, of_process, failed_write},
    {process_full_disk, "process-full-disk", 200, 4'000, of_process, full_disk},
    {process_slow_disk, "process-slow-disk", 200, 6'000, of_process, slow_disk},
    {cut, "cut", 1, 1, partitions},
};
}  // namespace table

std::vector<fault_kind> kinds_that(bool (*is_wanted)(fault_kind)) {
  std::vector<fault_kind> kinds;
  for (const kind_facts& each : table::known_kinds)
    if (is_wanted(each.kind)) kinds.push_back(each.kind);
  return kinds;
}

}  // namespace

const kind_facts& facts_of(fault_kind kind) {
  return *std::ranges::find(table::known_kinds, kind, &kind_facts::kind);
}

const std::vector<fault_kind>& known_fault_kinds() {
  static const auto all = kinds_that([](fault_kind) { return true; });
  return all;
}

const std::vector<fault_kind>& all_fault_kinds() {
  static const auto all =
      kinds_that([](fault_kind kind) { return !needs_processes(kind) && kind != fault_kind::cut; });
  return all;
}

absl::StatusOr<std::set<fault_kind>> parse_fault_kinds(std::string_view text) {
  if (text == "all") return std::set(all_fault_kinds().begin(), all_fault_kinds().end());
  const auto all = kinds_that([](fault_kind kind) { return kind != fault_kind::cut; });
  std::set<fault_kind> chosen;
  if (text == "none") return chosen;
  for (const auto part : absl::StrSplit(absl::string_view{text.data(), text.size()}, ',')) {
    const std::string name{part};
    const auto found =
        std::ranges::find(all, name, [](fault_kind kind) { return to_string(kind); });
    if (found != all.end()) {
      chosen.insert(*found);
      continue;
    }
    std::string known = "all, none";
    for (const fault_kind kind : all)
      known.append(", ").append(to_string(kind));
    return absl::InvalidArgumentError(
        absl::StrFormat("No fault is called \"%s\"; there are: %s.", name, known));
  }
  return chosen;
}

}  // namespace atomix::sim
