// SPDX-License-Identifier: Apache-2.0
#include "server/admin/metrics.hpp"

#include "server/http/exposition.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <set>
#include <tuple>

namespace atomix::server {
namespace {

using http::exposition;
using http::label;

template <class... Labels>
std::string label_list(const Labels&... labels) {
  return absl::StrJoin(std::tie(labels...), ",");
}

// A member and its replacement may share a name, but not a series.
std::string labels_of(const member_status::peer& member, const member_status& leader) {
  const auto same_name =
      std::count_if(leader.members.begin(), leader.members.end(), [&](const auto& m) {
        return m.name == member.name;
      });
  if (same_name == 1) return label("member", member.name);
  return label_list(label("member", member.name), label("id", absl::StrCat(member.id)));
}

void add_raft(exposition& out, const member_status& s) {
  const bool leads = s.role == "leader";
  out.metric("atomix_is_leader", "Whether this member leads.").is(leads);
  out.metric("atomix_has_leader", "Whether this member knows a leader.").is(!s.leader.empty());
  out.metric("atomix_leader_age_seconds", "Time since this member learned of the present leader.");
  if (!s.leader.empty())
    out.is(static_cast<double>(s.activity.leader_for_ms) / 1000, label("leader", s.leader));
  out.metric("atomix_leader_changes_total", "Changes of leader seen.")
      .is(s.activity.leader_changes);
  out.metric("atomix_term", "Raft term.").is(s.term);
  out.metric("atomix_commit_index", "Last committed entry.").is(s.commit);
  out.metric("atomix_applied_index", "Last applied entry.").is(s.applied);
  out.latencies(
      "atomix_write_duration_seconds",
      "From receiving a write to applying it, as the leader.",
      s.activity.writes);
  out.latencies(
      "atomix_sync_duration_seconds", "Writing and syncing a batch of the log.", s.activity.syncs);
  if (!leads) return;
  out.metric("atomix_member_lag_entries", "Entries of the leader that a member lacks.");
  for (const auto& m : s.members) {
    if (m.kind == member_kind::reserve) continue;  // a reserve gets no entries
    out.is(actors::is_entry_of(m, s) ? 0 : s.last - std::min(s.last, m.match), labels_of(m, s));
  }
  out.metric("atomix_member_up", "Whether the leader hears a member.");
  for (const auto& m : s.members)
    out.is(actors::is_entry_of(m, s) || m.active, labels_of(m, s));
}

void add_verdict(exposition& out, const actors::cluster_health& health) {
  out.metric("atomix_healthy", "Whether atomix status finds no problem.").is(health.is_good());
  out.metric("atomix_failures_survived", "How many more members may fail while writes go on.")
      .is(health.survives);
  std::set<std::string> series;
  for (const actors::health_finding& f : health.problems) {
    const std::string issue{actors::name_of_issue(f.issue)};
    series.insert(label_list(label("problem", issue), label("member", f.member)));
  }
  out.metric("atomix_problem", "A problem that atomix status finds.");
  for (const std::string& labels : series)
    out.is(1, labels);
}

void add_clients(exposition& out, const member_status& s) {
  out.metric("atomix_sessions", "Sessions of the cluster.").is(s.sessions);
  out.metric("atomix_sessions_expired_total", "Sessions that expired while this member led.")
      .is(s.local.sessions_expired);
  out.metric("atomix_resources", "Resources of the cluster.").is(s.resources);
  out.metric("atomix_client_connections", "Clients connected here.").is(s.local.connections);
  out.metric("atomix_denied_total", "Requests that access rules refused.").is(s.local.denied);
  out.metric("atomix_member_reads_total", "Queries answered for clients that chose this member.")
      .is(s.local.member_reads);
  out.metric("atomix_queue_used", "Level of a bounded queue; the fullest one of its kind.");
  for (const queue_level& q : s.local.queues)
    out.is(q.used, label("queue", q.name));
  out.metric("atomix_queue_limit", "Limit of that queue.");
  for (const queue_level& q : s.local.queues)
    out.is(q.limit, label("queue", q.name));
}

void add_traffic(exposition& out, const local_figures& local) {
  out.metric("atomix_reads_total", "Queries that this member has answered.").is(local.reads);
  out.latencies(
      "atomix_read_duration_seconds",
      "How long atomic queries wait for a majority to confirm the leader.",
      local.read_waits);
  const traffic_counts& bytes = local.traffic;
  out.metric("atomix_client_received_bytes_total", "From clients.").is(bytes.from_clients);
  out.metric("atomix_client_sent_bytes_total", "To clients.").is(bytes.to_clients);
  out.metric("atomix_peer_received_bytes_total", "From other members.").is(bytes.from_peers);
  out.metric("atomix_peer_sent_bytes_total", "To other members.").is(bytes.to_peers);
}

void add_machines(exposition& out, const member_status& s) {
  out.metric("atomix_machine_exceptions_total", "Exceptions that state machines have thrown.")
      .is(s.machine_exceptions);
  out.metric("atomix_state_differences", "Members whose state differs from this member's.")
      .is(s.differences.size());
  out.metric("atomix_pending_features", "Features that some members have, and that are not on.")
      .is(s.pending_features.size());
}

void add_damage(exposition& out, const damage_status& damage) {
  out.metric("atomix_damaged_files_total", "Damaged files that this member has found.")
      .is(damage.found);
  out.metric("atomix_damaged_files", "Damaged files that are not replaced yet.")
      .is(damage.found - damage.mended);
  if (!damage.scrubbed_ms_ago) return;
  out.metric(
         "atomix_scrub_age_seconds",
         "Time since this member last finished reading all its files again.")
      .is(static_cast<double>(*damage.scrubbed_ms_ago) / 1000);
}

void add_certificates(exposition& out, const local_figures& local) {
  if (local.certificate_expires_s == 0) return;
  out.metric("atomix_certificate_expiry_seconds", "Time until a certificate expires.");
  out.is(local.certificate_expires_s - std::time(nullptr), label("certificate", "own"));
  out.is(local.ca_expires_s - std::time(nullptr), label("certificate", "ca"));
  out.metric("atomix_tls_reload_failed", "Whether changed TLS files cannot be used.")
      .is(local.tls_reload_failed);
}

void add_disk(exposition& out, const std::string& directory, disk_forecast& forecast) {
  std::error_code error;
  std::uintmax_t bytes = 0;
  for (const auto& file : std::filesystem::directory_iterator{directory, error}) {
    const std::uintmax_t size = file.file_size(error);
    if (!error && file.path().extension() == ".snapshot") bytes += size;
  }
  out.metric("atomix_snapshots_bytes", "Size of all snapshots on disk.").is(bytes);
  const auto available = static_cast<double>(std::filesystem::space(directory, error).available);
  if (error) return;
  const std::chrono::duration<double> now = std::chrono::steady_clock::now().time_since_epoch();
  out.metric("atomix_disk_free_bytes", "Room on the disk of the data directory.").is(available);
  out.metric(
         "atomix_disk_full_seconds",
         "Time until that disk is full, by the trend of up to six hours.")
      .is(forecast.seconds_left(now.count(), available));
}

void add_limits(exposition& out, const member_status& s) {
  out.metric("atomix_quota_bytes", "Limit of the size of the state; 0: none.").is(s.quota_bytes);
  out.metric("atomix_refuses_data", "Whether this member leads, and refuses more data.")
      .is(!s.refuses_data.empty());
  out.metric("atomix_refused_writes_total", "Commands that were refused for lack of space.");
  out.is(s.local.refused_by_quota, label("reason", "quota"));
  out.is(s.local.refused_by_disks, label("reason", "disk"));
  out.metric("atomix_full_stores", "Stores that have reached their quota, or nearly so.")
      .is(s.full.count);
  out.metric("atomix_log_lacks_room", "Whether the disk of this member is full.")
      .is(s.log_lacks_room);
}

}  // namespace

std::string metrics_text(
    const member_status& s,
    const std::optional<actors::cluster_health>& health,
    const std::string& directory,
    disk_forecast& forecast) {
  exposition out;
  out.metric("atomix_info", "Names and version of this member.")
      .is(1,
          label_list(
              label("cluster_name", s.cluster),
              label("member", s.name),
              label("version", s.version)));
  out.metric("atomix_cluster_info", "The cluster that this member is in.");
  if (!s.cluster_uuid.empty()) out.is(1, label("uuid", s.cluster_uuid));
  add_raft(out, s);
  if (health) add_verdict(out, *health);
  add_clients(out, s);
  add_traffic(out, s.local);
  add_machines(out, s);
  add_damage(out, s.damage);
  if (s.distance.clock_ahead_ms) {
    out.metric("atomix_clock_offset_seconds", "How far its time of day is ahead of the majority's.")
        .is(static_cast<double>(*s.distance.clock_ahead_ms) / 1000);
  }
  add_certificates(out, s.local);
  out.metric("atomix_log_bytes", "Size of the log on disk.").is(s.log_bytes);
  out.metric("atomix_state_bytes", "Size of the state in the newest snapshot.")
      .is(s.snapshot_bytes);
  out.metric("atomix_snapshot_index", "Last entry in the newest snapshot.").is(s.snapshot);
  out.metric("atomix_snapshot_in_progress", "Whether a snapshot is being taken or fetched.")
      .is(s.snapshot_in_progress);
  add_disk(out, directory, forecast);
  add_limits(out, s);
  out.add_process();
  return out.text();
}

}  // namespace atomix::server
