// SPDX-License-Identifier: Apache-2.0
/// \file The only list of the kinds of faults. It is here because the report explains them too.
#pragma once

/// Each row has the kind, its name for users, its shortest and longest drawn duration in
/// milliseconds, its traits (see `kind_facts`), and its meaning. Seeds depend on the order.
// clang-format off
#define ATOMIX_FAULT_KINDS(X) \
  X(halves, "halves", 200, 6'000, partitions | hits_hosts, "the network is cut into two groups") \
  X(isolated, "isolate", 200, 6'000, partitions | hits_hosts, "one replica is cut off from all others") \
  X(isolated_leader, "isolated-leader", 200, 6'000, partitions | hits_hosts, "the leader is cut off from all others") \
  X(one_way, "one-way", 200, 6'000, partitions | hits_hosts, "one replica can receive but not send, or the other way round") \
  X(bridge, "bridge", 200, 6'000, partitions | hits_hosts, "two groups can only talk through one replica") \
  X(ring, "ring", 200, 6'000, partitions | hits_hosts, "each replica only reaches its two neighbours") \
  X(chain, "chain", 200, 6'000, partitions | hits_hosts, "each replica only reaches its neighbours in a row") \
  X(star, "star", 200, 6'000, partitions | hits_hosts, "replicas only reach each other through one of them") \
  X(leader_sees_few, "leader-sees-few", 200, 6'000, partitions | hits_hosts, "the leader only reaches some of the replicas") \
  X(partial, "partial", 200, 6'000, partitions | hits_hosts, "some links between replicas are cut, some of them in one direction only") \
  X(client_cut, "client-cut", 200, 9'000, partitions | of_client, "one client reaches no replica") \
  X(clients_cut, "clients-cut", 200, 9'000, partitions, "no client reaches any replica") \
  X(half_open, "half-open", 1, 1, hits_hosts, "connections are gone at one end, and the other end does not know") \
  X(clogged, "clogged", 50, 3'000, worsens_links | hits_hosts, "all messages to and from one replica are held back until the fault ends") \
  X(killed, "kill", 20, 4'000, hits_nodes, "processes are killed and started again") \
  X(power_loss, "power-cut", 20, 4'000, hits_nodes, "machines lose power: what was not synced may be gone") \
  X(blackout, "blackout", 50, 2'000, hits_nodes, "all machines lose power at once") \
  X(struck, "struck", 20, 2'000, hits_nodes, "a replica crashes at a fault point") \
  X(stopped, "stop", 20, 4'000, hits_nodes, "a replica is shut down normally and started again") \
  X(paused, "pause", 50, 3'000, hits_nodes, "a process is suspended") \
  X(clock_jump, "clock-jump", 1, 1, hits_hosts, "a clock jumps ahead") \
  X(clock_rate, "clock-rate", 500, 6'000, hits_hosts, "a clock runs at another speed") \
  X(lossy, "lossy", 200, 6'000, worsens_links | hits_hosts, "messages get lost, repeated and reordered") \
  X(corrupting, "corrupting", 200, 6'000, worsens_links | hits_hosts, "bits flip on the way") \
  X(slow_link, "slow-link", 200, 6'000, worsens_links | hits_hosts, "messages to and from one replica are slow") \
  X(slow_disk, "slow-disk", 200, 6'000, of_disk | hits_hosts, "a disk is slow") \
  X(failed_sync, "fail-sync", 500, 3'000, of_disk | hits_hosts, "a sync of the disk fails") \
  X(failed_write, "fail-write", 500, 3'000, of_disk | hits_hosts, "a write to the disk fails") \
  X(full_disk, "full-disk", 200, 4'000, of_disk | hits_hosts, "a disk is full") \
  X(hunted_leader, "hunted-leader", 1'000, 8'000, hits_nodes, "each new leader is hit by a fault at once") \
  X(hunted_candidate, "hunted-candidate", 1'000, 8'000, 0, "each candidate is hit by a fault at once") \
  X(bit_rot, "bit-rot", 300, 3'000, costs_replicas, "a bit flips in the log on one disk") \
  X(stray_write, "stray-write", 300, 3'000, costs_replicas, "a part of the log on one disk is overwritten by something else") \
  X(bad_sector, "bad-sector", 300, 3'000, costs_replicas, "a part of the log on one disk cannot be read") \
  X(lost_disk, "lost-disk", 1, 1, costs_replicas, "a machine and its disk are lost permanently") \
  X(client_paused, "client-paused", 50, 9'000, of_client, "the process of a client is suspended") \
  X(client_fading, "client-fading", 1'000, 9'000, of_client, "answers to a client are late, and then its requests are lost") \
  X(client_reset, "client-reset", 1, 1, of_client, "the connections of a client are gone at one end") \
  X(hunted_newcomer, "hunted-newcomer", 4'000, 14'000, 0, "a client whose session has just been opened is suspended, then cut off") \
  X(emptied_disk, "emptied-disk", 20, 4'000, changes_members, "one member comes back with an empty disk and takes its old place") \
  X(removed_member, "removed-member", 20, 4'000, changes_members, "one member is removed from the cluster and joins again later") \
  X(moved_member, "moved-member", 20, 2'000, changes_members, "one member comes back at another address") \
  X(client_stalled, "stall", 200, 10'000, of_client, "the event loop of a client handles nothing, while its program goes on") \
  X(thin_link, "thin-link", 1'000, 9'000, of_connecting, "the links of a client carry few bytes a second") \
  X(slow_handshakes, "slow-handshakes", 1'000, 9'000, of_connecting, "all clients connect again, and each connection costs its server much time") \
  X(stale_dns, "stale-dns", 200, 3'000, of_connecting, "the name of each member leads to another member") \
  X(dns_outage, "dns-outage", 500, 6'000, of_connecting | hits_guests, "the name server is silent, or reports a failure") \
  X(interrupted_exchange, "interrupted-exchange", 4'000, 16'000, of_connecting, "a member restarts between a request and its answer, or the exchange is slowed down") \
  X(slow_disks, "slow-disks", 1'000, 6'000, by_operator, "all disks take about an election timeout for each sync") \
  X(damaged_snapshot, "damaged-snapshot", 6'000, 20'000, changes_members | by_operator, "the snapshot of the leader is damaged, and a follower needs it") \
  X(disk_put_back, "disk-put-back", 1'000, 6'000, changes_members | by_operator, "one follower starts from an earlier image of its disk") \
  X(emptied_founder, "emptied-founder", 500, 4'000, changes_members | by_operator, "one member comes back with an empty disk and only itself in its list of members") \
  X(twin, "twin", 500, 9'000, changes_members | by_operator, "another server joins with the name of a member") \
  X(wrong_address, "wrong-address", 1'000, 5'000, changes_members | by_operator, "another server joins with an address that does not lead to it") \
  X(cloned_disks, "cloned-disks", 500, 3'000, by_operator, "copies of the disks are started at other addresses") \
  X(older_snapshot, "older-snapshot", 1'000, 6'000, by_operator, "one member restarts with its newest snapshot damaged") \
  X(second_cluster, "second-cluster", 1'000, 3'000, by_operator, "another cluster and its client dial a member") \
  X(older_program, "older-program", 500, 3'000, by_operator, "a server with an older program joins, or starts from a copied disk") \
  X(inspection, "inspection", 1, 1, by_operator, "as many members fail as status says the cluster survives") \
  X(restored_backup, "restored-backup", 1, 1, by_operator, "the cluster is lost, and a backup is restored") \
  X(recovered_disk, "recovered-disk", 1, 1, by_operator, "the cluster is lost, and the disk of one member is recovered") \
  X(transferred_leader, "transferred-leader", 20, 4'000, by_operator, "the leader is asked to hand leadership over") \
  X(replaced_member, "replaced-member", 20, 4'000, changes_members | by_operator, "a server with another name takes the place of one member") \
  X(maintenance, "maintenance", 1, 1, changes_members | by_operator, "transfers, removals and replacements while no fault prevents them") \
  X(late_keep_alive, "late-keep-alive", 1, 1, changes_members | by_operator, "keep-alives arrive when their sessions are just overdue") \
  X(greedy_client, "greedy-client", 1, 1, by_operator, "one client sends many slow calls") \
  X(damaged_file, "damaged-file", 1'000, 4'000, changes_members | by_operator, "a byte in a file of a member changes, and the member must mend itself") \
  X(process_killed, "process-kill", 20, 6'000, of_process, "the programs on a machine are killed and started again") \
  X(process_stopped, "process-stop", 20, 6'000, of_process, "the programs on a machine are stopped in order and started again") \
  X(process_power_loss, "process-power-cut", 20, 6'000, of_process, "the programs on a machine lose power, and what they have not synced") \
  X(process_failed_sync, "process-fail-sync", 500, 3'000, of_process, "the next sync of a program fails") \
  X(process_failed_write, "process-fail-write", 500, 3'000, of_process, "the next write of a program fails") \
  X(process_full_disk, "process-full-disk", 200, 4'000, of_process, "the disk of a program is full") \
  X(process_slow_disk, "process-slow-disk", 200, 6'000, of_process, "the disk of a program is slow") \
  X(cut, "cut", 1, 1, partitions, "links between two groups of hosts are cut") \
  X(long_link, "long-link", 1'000, 12'000, of_connecting, "the round trip of a client takes up to a second") \
  X(followers_only, "followers-only", 1'000, 12'000, of_connecting, "a client reaches only one member, which does not lead") \
  X(slow_processors, "slow-processors", 1'000, 12'000, of_connecting, "all computers need longer for each step") \
  X(wrong_clock, "wrong-clock", 1'000, 20'000, of_connecting, "the time of day of one member is wrong by up to a month") \
  X(lost_relay, "lost-relay", 4'000, 12'000, of_connecting | by_operator, "a client reaches only one follower, and later only another one") \
  X(lost_file, "lost-file", 1'000, 4'000, changes_members | by_operator, "a file of a member is deleted or truncated, and the member must mend itself") \
  X(reused_address, "reused-address", 1'000, 4'000, changes_members | by_operator, "the address of the leader leads to a member of another cluster") \
  X(changed_state, "changed-state", 1, 1, changes_members | by_operator, "the state of a resource changes in the memory of one member") \
  X(role_action, "role-action", 1, 1, of_role, "a node runs an action of its role") \
  X(upgrade, "upgrade", 50, 500, of_role, "a node is stopped, and starts again with the second command of its role") \
  X(firewall, "firewall", 1, 1, by_name | hits_hosts, "a firewall forgets connections and drops their packets, while new ones work") \
  X(read_error, "read-error", 200, 5'000, by_name | of_disk | changes_members | hits_hosts, "some kinds of files cannot be read for a while, often during a start")
// clang-format on
