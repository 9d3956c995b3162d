// SPDX-License-Identifier: Apache-2.0
// The operator's commands for snapshots and backups.
#include "actors/assembly/snapshot_backup.hpp"
#include "sim/service/damage/log_damage.hpp"
#include "sim/service/damage/whole_files.hpp"
#include "sim/service/epilogues/audits/operator_commands.hpp"

#include "resources/counter/counter.hpp"

#include "raft/base/check.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

namespace atomix::sim {
namespace {

constexpr const char* audit_backup_path = "/backups/audit";

void expect_of_snapshot(const audit_cluster& cluster, bool holds, const std::string& otherwise) {
  if (!holds) cluster.report("operators get true answers", otherwise);
}

/// Returns the index of an acknowledged write, which followers may not know to be committed.
index_t write_once_more(const audit_cluster& cluster) {
  cluster.value_of(counter{cluster.auditor().session(), "writes"}.increment_and_get());
  return cluster.committed().index();
}

/// `between` runs between two parts.
std::string download_backup(
    const audit_round& round,
    const extra_server& server,
    index_t at_least,
    const std::function<void()>& between) {
  audit_cluster& cluster = round.cluster;
  actors::member_connection connection{cluster.auditor().network(), server.setup().listen};
  wire::Request request;
  wire::SnapshotRequest& wanted = *request.mutable_snapshot();
  wanted.set_client(cluster.now() | 1U);
  wanted.set_at_least(at_least.value());
  wanted.set_bytes_max(256U << round.rng.below(5));
  std::string bytes;
  while (cluster.goes_on()) {
    const promise<wire::Response> answer;
    connection.ask(request, [answer](const auto& given) { answer.set(given); });
    const wire::SnapshotPart part = cluster.value_of(answer.get_future()).snapshot();
    const bool follows = part.offset() == bytes.size() && !part.data().empty()
                         && part.data().size() <= wanted.bytes_max()
                         && (bytes.empty() || part.index() == wanted.index());
    expect_of_snapshot(cluster, follows, "a backup gets a wrong part. " + part.error());
    bytes += part.data();
    if (bytes.size() >= part.size()) break;
    wanted.set_index(part.index());
    wanted.set_offset(bytes.size());
    between();
  }
  return bytes;
}

/// The member that is asked takes other snapshots meanwhile, or has a full disk.
std::string save_backup_from_any(const audit_round& round, index_t at_least) {
  audit_cluster& cluster = round.cluster;
  extra_server& server = cluster.member(round.rng.below(3));
  if (&server == &cluster.leading_server() || round.rng.chance(2, 3)) {
    return download_backup(round, server, at_least, [&] {
      if (round.rng.chance(1, 16)) take_snapshot(cluster, server, round.rng);
    });
  }
  static_cast<void>(cluster.wait_until([&] { return server.view().applied >= at_least; }));
  server.media().space_bytes(0);
  std::string bytes = download_backup(round, server, at_least, [] {});
  server.media().forget_faults();
  cluster.recover();
  return bytes;
}

void restore_backup(const audit_round& round, disk& media, const actors::snapshot_summary& saved) {
  const audit_cluster& cluster = round.cluster;
  operator_context& context = cluster.context();
  const actors::restored_member as{
      data_directory,
      "restored",
      "r",
      "r:1",
      context.new_uuid(),
      context.new_uuid(),
      index_t{saved.start.id.index.value() + round.rng.below(4)},
      round.rng.chance(1, 2)};
  const absl::Status done = actors::restore_snapshot(media, audit_backup_path, as);
  if (as.begins_behind == saved.start.id.index)
    return expect_of_snapshot(cluster, !done.ok(), "a restored log repeats an index");
  const auto found =
      actors::inspect_snapshot(media, data_path(raft::snapshot_name(as.begins_behind)));
  expect_of_snapshot(cluster, done.ok() && found.ok(), "a restore fails: " + done.ToString());
  if (!found.ok()) return;
  const raft::configuration& members = found->start.members;
  const bool is_new_cluster = members.cluster == as.cluster_uuid && members.voters.size() == 1
                              && members.members.size() == 1 && members.spares.empty()
                              && members.restored_at == as.begins_behind
                              && members.restored_from == saved.start.members.cluster;
  const bool has_names = saved.start.cluster_name == cluster.member(0).setup().cluster
                         && found->start.cluster_name == as.cluster_name;
  const bool keeps_state = found->resources == saved.resources
                           && members.limits == saved.start.members.limits
                           && members.features == saved.start.members.features
                           && found->rules.are_on() == (cluster.has_rules() && !as.drops_rules);
  if (!is_new_cluster || !has_names || !keeps_state) {
    cluster.report(
        "restores keep the state", "members, names, resources, limits or rules are wrong");
  }
}

}  // namespace

void take_snapshot(audit_cluster& cluster, extra_server& server, prng& rng) {
  const std::size_t logged = server.log().size();
  const index_t at_least = write_once_more(cluster);
  wire::Request request;
  wire::SnapshotRequest& order = *request.mutable_snapshot();
  order.set_client(cluster.now() | 1U);
  order.set_at_least(at_least.value());
  order.set_bytes_max(1);
  order.set_without_data(true);
  order.set_cuts_log(true);
  // The server may have such a snapshot already.
  if (rng.chance(1, 4)) {
    wire::Request first = request;
    first.mutable_snapshot()->set_cuts_log(false);
    cluster.ask(cluster.auditor(), server, first).IgnoreError();
  }
  index_t taken;
  const auto on_answer = [&](const wire::Response& answer) {
    taken = index_t{answer.snapshot().index()};
    const std::string path = data_path(raft::snapshot_name(taken));
    const bool is_durable = raft::check_snapshot(*server.media().copy_of_media(), path).ok();
    expect_of_snapshot(cluster, is_durable, "a snapshot is reported before it is on the disk");
  };
  cluster.ask(cluster.auditor(), server, request, on_answer).IgnoreError();
  expect_of_snapshot(cluster, taken >= at_least, "a snapshot lacks an acknowledged write");
  // A member that has begun to fetch an older snapshot meanwhile needs the log after it.
  const bool keeps_log = server.log().find(" to t", logged) != std::string::npos;
  const auto has_made_room = [&] {
    const std::vector<index_t> snapshots = raft::snapshots_among(data_files(server.media()));
    return !snapshots.empty() && snapshots.back() >= taken
           && (keeps_log || segment_before(server.media(), taken).empty());
  };
  expect_of_snapshot(
      cluster, cluster.wait_until(has_made_room, second), "a snapshot leaves older files");
}

void save_and_restore(const audit_round& round) {
  audit_cluster& cluster = round.cluster;
  const index_t at_least = write_once_more(cluster);
  const std::string bytes = save_backup_from_any(round, at_least);
  if (!cluster.goes_on()) return;
  const auto media = cluster.context().new_disk();
  ATOMIX_CHECK(
      media->make_directory("/backups").ok() && media->sync_directory("/").ok(),
      "a new disk can be written to");
  const auto file = media->open(audit_backup_path, raft::open_mode::create);
  ATOMIX_CHECK(file.ok() && (*file)->write(0, bytes).ok(), "a new disk can be written to");
  const auto saved = actors::inspect_snapshot(*media, audit_backup_path);
  if (!saved.ok() || saved->start.id.index < at_least || saved->bytes != bytes.size()
      || !saved->resources.contains("counter") || saved->rules.are_on() != cluster.has_rules()) {
    return cluster.report(
        "backups are complete", "a backup lacks a write or a rule: " + saved.status().ToString());
  }
  restore_backup(round, *media, *saved);
}

}  // namespace atomix::sim
