// SPDX-License-Identifier: Apache-2.0
#include "actors/base/status_reply.hpp"

#include <algorithm>

namespace atomix::actors {
namespace {

std::string name_of(const wire::StatusReply& r, std::uint64_t id) {
  for (const auto& m : r.members())
    if (id != 0 && m.id() == id) return m.name();
  return "";
}

latency_histogram latencies_in(const wire::Latencies& from) {
  latency_histogram read;
  const auto size = std::min(read.counts.size(), static_cast<std::size_t>(from.counts_size()));
  std::copy_n(from.counts().begin(), size, read.counts.begin());
  read.sum_us = from.sum_us();
  return read;
}

void read_resources(const wire::StatusReply& r, member_status& s) {
  for (const auto& h : r.holders()) {
    s.holders.push_back(
        {h.type(),
         h.name(),
         h.holder(),
         h.token(),
         h.count(),
         {h.members().begin(), h.members().end()},
         h.session(),
         h.label()});
  }
  for (const auto& row : r.summaries()) {
    s.summaries.push_back({row.type(), row.name(), {}, row.sessions(), row.labels()});
    for (const auto& f : row.figures())
      s.summaries.back().figures.push_back({f.name(), f.value()});
  }
  for (const auto& each : r.session_list())
    s.session_list.push_back(read_session(each));
  for (const auto& each : r.resource_counts())
    s.resource_counts.push_back({each.name(), each.value()});
}

damage_status read_damage(const wire::DamageStatus& d) {
  damage_status found{d.found(), d.mended(), d.cause(), d.action()};
  found.may_pass = d.may_pass();
  if (d.has_scrubbed_ms_ago()) found.scrubbed_ms_ago = d.scrubbed_ms_ago();
  return found;
}

}  // namespace

session_info read_session(const wire::SessionInfo& r) {
  using standing = session_info::standing;
  const auto state = std::min(r.state(), static_cast<std::uint32_t>(standing::closed));
  return {
      r.id(),
      static_cast<standing>(state),
      r.timeout_ms(),
      r.left_ms(),
      r.principal(),
      r.address(),
      r.label()};
}

member_status read_status(const wire::StatusReply& r) {
  member_status s;
  s.cluster = r.cluster();
  s.cluster_alias = r.cluster_alias();
  s.name = r.name();
  s.role = r.role();
  s.leader = name_of(r, r.leader());
  s.version = r.version();
  s.term = r.term();
  s.commit = r.commit();
  s.applied = r.applied();
  s.last = r.last();
  s.log_time_ms = r.log_time_ms();
  s.sessions = r.sessions();
  s.resources = r.resources();
  for (const auto& m : r.members()) {
    s.members.push_back(
        {m.name(),
         m.address(),
         m.match(),
         m.active(),
         m.learns(),
         m.id(),
         member_kind_from(m.kind())});
  }
  s.log_bytes = r.log_bytes();
  s.snapshot = r.snapshot();
  s.snapshot_bytes = r.snapshot_bytes();
  s.snapshot_in_progress = r.snapshot_in_progress();
  s.activity = {
      r.leader_for_ms(), r.leader_changes(), latencies_in(r.writes()), latencies_in(r.syncs())};
  read_resources(r, s);
  s.id = r.id();
  s.leader_id = r.leader();
  s.cluster_uuid = r.cluster_uuid();
  s.members_change = r.members_change();
  s.trouble = r.trouble();
  s.activity.recent_sync_ms = r.recent_sync_ms();
  s.directory_is_gone = r.directory_is_gone();
  for (const auto& f : r.pending_features())
    s.pending_features.push_back({f.name(), {f.lacking().begin(), f.lacking().end()}});
  for (const auto& d : r.differences())
    s.differences.push_back({d.member(), d.resource(), d.index()});
  s.machine_exceptions = r.machine_exceptions();
  s.unmigrated = {r.unmigrated(), r.first_unmigrated()};
  s.full = {r.full_stores(), r.first_full_store()};
  s.unfinished_import = r.unfinished_import();
  s.quota_bytes = r.quota_bytes();
  const wire::BalanceStatus& goal = r.balance();
  s.balance = {goal.quorum_hint(), goal.backup_count(), goal.is_set(), goal.unused_options()};
  s.refuses_data = r.refuses_data();
  s.log_lacks_room = r.log_lacks_room();
  if (r.knows_disk()) s.disk_free_bytes = r.disk_free_bytes();
  s.unfit_snapshot_bytes = r.unfit_snapshot_bytes();
  s.damage = read_damage(r.damage());
  s.distance = {r.majority_round_trip_ms(), r.election_timeout_ms(), {}, r.leader_round_trip_ms()};
  if (r.has_clock_ahead_ms()) s.distance.clock_ahead_ms = r.clock_ahead_ms();
  return s;
}

}  // namespace atomix::actors
