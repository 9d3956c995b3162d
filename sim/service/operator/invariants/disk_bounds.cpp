// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/invariants/disk_bounds.hpp"

#include "actors/base/parse.hpp"
#include "actors/rules/peer_hello.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "net/wire.pb.h"

#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>
#include <variant>

namespace atomix::sim {
namespace {

// How many snapshots in a row may leave the start of the log unchanged: one after a transfer, and
// eight during it. Each limit leaves room for two or three that arrive late.
constexpr unsigned unexplained_repeats_max = 3;
constexpr unsigned repeats_max = 11;
// The most log that no snapshot covers, in multiples of the growth after which a snapshot is due.
// Members wait for up to 3/8 more; a leader then asks the others for as long again, and their
// snapshot need only cover half of the new entries.
constexpr std::uint64_t uncovered_growths_max = 6;
constexpr std::uint64_t uncovered_slack_bytes = 4U << 10U;
constexpr const char* download_name = "fetched.snapshot.new";
// A member abandons a stalled download half a minute after it last wanted that snapshot. A leader
// wants it at up to nine reminders, which keep-alives cause even in an idle cluster.
constexpr sim_duration time_for_download = 10 * (33 * second);

std::uint64_t errors_of(const disk& media) {
  const disk_counts& counts = media.counts();
  return counts.failed_writes + counts.failed_syncs + counts.reads_refused;
}

index_t newest_snapshot_among(const std::vector<std::string>& names) {
  const std::vector<index_t> snapshots = raft::snapshots_among(names);
  return snapshots.empty() ? index_t{} : snapshots.front();
}

}  // namespace

/// A host that returns with an empty disk is another member, and finishes no earlier transfer.
node_id disk_bounds::member_at(host_id host) const {
  return host < context_.cluster.replicas() ? context_.cluster.number_of(host) : node_id{host};
}

/// A transfer counts as running from a request until the last part arrives.
void disk_bounds::on_frame(const arriving_frame& frame) {
  const auto& [from, to, sender, receiver, f] = frame;
  if (f.type == net::frame_type::snapshot_request) {
    const auto request = actors::parse<wire::SnapshotRequest>(f);
    if (request && request->index() != 0)
      transfers_.emplace(to, index_t{request->index()}, member_at(from));
    return;
  }
  if (f.type != net::frame_type::snapshot_part) return;
  const auto part = actors::parse<wire::SnapshotPart>(f);
  if (part && !part->data().empty() && part->offset() + part->data().size() == part->size())
    transfers_.erase({from, index_t{part->index()}, member_at(to)});
}

bool disk_bounds::is_sending(host_id sender, index_t snapshot) const {
  const auto first = transfers_.lower_bound({sender, snapshot, node_id{}});
  return first != transfers_.end() && std::get<0>(*first) == sender
         && std::get<1>(*first) == snapshot;
}

void disk_bounds::stepped(const core_step& step) {
  const auto* const kept = std::get_if<raft::snapshot_kept>(&step.in);
  if (kept == nullptr) return;
  log_cuts& cuts = cuts_[step.now.self];
  const index_t upto = kept->start.id.index;
  cuts.highest = std::max(cuts.highest, upto);
  if (!kept->start.configured.is_none()) return;  // a snapshot to install, not a cut
  const std::size_t replica = context_.cluster.replica_of(step.now.self);
  check_progress(replica, cuts, upto);
  // Storage skips a cut that lies before the snapshot from which the replica has started, and any
  // cut while its log does not reach the newest snapshot.
  if (step.after.term_at(upto).is_none()) return count_exempt(conditional::log_cut);
  disk& media = context_.cluster.disk_of(replica);
  const index_t durable = std::min(step.after.durable(), step.now.commit);
  const bool is_due = upto == cuts.highest && newest_snapshot_among(data_files(media)) <= durable;
  count_case(conditional::log_cut, !is_due);
  if (is_due) cuts.due = {upto, context_.world.running(), errors_of(media)};
}

void disk_bounds::check_progress(std::size_t replica, log_cuts& cuts, index_t upto) {
  const std::size_t damaged = context_.damaged_snapshots(replica);
  const bool replaces_damaged = std::exchange(cuts.damaged, damaged) != damaged;
  if (std::exchange(cuts.last, upto) != upto) {
    cuts.repeats = cuts.unexplained = 0;
    return;
  }
  if (replaces_damaged) return;  // the older snapshot is still the only fallback
  if (context_.cluster.is_repairing(replica)) return;  // it repeats a cut without a new snapshot
  // With little room, each start repeats the cut at the newest snapshot. That keeps no log.
  if (newest_snapshot_among(data_files(context_.cluster.disk_of(replica))) == upto) return;
  ++cuts.repeats;
  if (!is_sending(context_.cluster.host_of_replica(replica), upto)) ++cuts.unexplained;
  if (cuts.repeats <= repeats_max && cuts.unexplained <= unexplained_repeats_max) return;
  context_.report(
      "disk use is bounded",
      absl::Substitute(
          "keeps the log behind index $0 for $1 further snapshots; no member was fetching that "
          "snapshot during $2 of them",
          upto.value(),
          cuts.repeats,
          cuts.unexplained),
      context_.cluster.host_of(replica).name());
}

/// A damaged snapshot that was skipped at the start stays until a newer one is taken.
std::string disk_bounds::excess_snapshots(std::size_t replica, const file_names& names) const {
  const std::vector<index_t> snapshots = raft::snapshots_among(names);
  if (snapshots.size() <= 2) return {};
  disk& media = context_.cluster.disk_of(replica);
  const auto intact = std::ranges::count_if(snapshots, [&media](index_t index) {
    return raft::check_snapshot(media, data_path(raft::snapshot_name(index))).ok();
  });
  return intact <= 2 ? "" : absl::StrCat("keeps ", intact, " snapshots");
}

std::string disk_bounds::excess_segments(std::size_t replica) {
  cluster& c = context_.cluster;
  const due_cut& due = cuts_[c.number_of(replica)].due;
  disk& media = c.disk_of(replica);
  if (!c.host_of(replica).runs(due.process) || errors_of(media) != due.disk_errors) return {};
  const std::string unneeded = segment_before(media, due.upto);
  if (unneeded.empty()) return {};
  return absl::StrCat("keeps ", unneeded, ", although its log is cut at index ", due.upto.value());
}

std::string disk_bounds::excess_entries(std::size_t replica, const file_names& names) {
  cluster& c = context_.cluster;
  const index_t newest = newest_snapshot_among(names);
  const index_t applied = c.properties().applied_by(c.number_of(replica));
  const auto growth_of = [&c](std::size_t i) {
    const std::string name = raft::snapshot_name(newest_snapshot_among(data_files(c.disk_of(i))));
    const auto file = c.disk_of(i).open(data_path(name), raft::open_mode::existing);
    return std::max(c.options().snapshot_bytes, file.ok() ? (*file)->size().value_or(0) : 0);
  };
  // An entry causes at most one attempt to get a snapshot, however large it is.
  const auto is_within = [&](std::uint64_t growth) {
    std::uint64_t counted = 0;
    for (index_t before = newest; before < applied; before = before.next())
      counted += std::min(growth / 2, context_.log_bytes(before, before.next()));
    return counted <= uncovered_growths_max * growth + uncovered_slack_bytes;
  };
  std::uint64_t growth = growth_of(replica);
  const bool is_late = !is_within(growth);
  if (is_late && !context_.committed_members().features.contains(actors::feature_snapshots))
    return {};
  count_case(conditional::log_growth, is_late);
  if (!is_late) return {};
  // A leader may still be fetching a snapshot that is much larger than its last one.
  for (std::size_t i = 0; i < c.replicas() && c.leader() == replica; ++i)
    growth = std::max(growth, growth_of(i));
  if (is_within(growth)) return {};
  return absl::Substitute(
      "has applied $0 bytes since its last snapshot, although one is due after $1",
      context_.log_bytes(newest, applied),
      growth);
}

std::string disk_bounds::excess_drafts(std::size_t replica, const file_names& names) {
  const auto draft = std::ranges::find_if(
      names, [](const std::string& name) { return name.ends_with(".snapshot.new"); });
  if (draft == names.end()) return {};
  const std::optional<member_status> status = context_.status_of(replica);
  if (!status || status->snapshot_in_progress) return {};
  return absl::StrCat("keeps ", *draft, ", although no snapshot is in progress");
}

std::string disk_bounds::excess_of(std::size_t replica) {
  if (!context_.faults.in_core(replica) || !context_.cluster.is_running(replica)) return {};
  const file_names names = data_files(context_.cluster.disk_of(replica));
  std::string excess = excess_snapshots(replica, names);
  if (excess.empty()) excess = excess_segments(replica);
  if (excess.empty()) excess = excess_entries(replica, names);
  if (excess.empty()) excess = excess_drafts(replica, names);
  return excess;
}

// No writes are made meanwhile: they would drive a stalled download on.
void disk_bounds::await_end_of_download(std::size_t replica) {
  cluster& c = context_.cluster;
  const auto has_ended = [&] {
    if (!context_.faults.in_core(replica) || !c.is_running(replica)) return true;
    const file_names names = data_files(c.disk_of(replica));
    return !std::ranges::contains(names, download_name);
  };
  if (context_.wait_until(has_ended, time_for_download)) return;
  context_.report(
      "disk use is bounded",
      absl::StrCat("keeps ", download_name, ": it neither finishes nor abandons that download"),
      c.host_of(replica).name());
}

void disk_bounds::check_at_rest() {
  for (std::size_t replica = 0; replica < context_.cluster.replicas(); ++replica) {
    await_end_of_download(replica);
    const sim_time end = context_.world.now() + 10 * second;
    std::string excess = excess_of(replica);
    // Disk work may be under way, and a snapshot that is due waits for the next entry.
    while (!excess.empty() && context_.world.now() < end && !context_.world.halted()) {
      context_.open_session(500);
      context_.wait(50 * millisecond);
      excess = excess_of(replica);
    }
    if (!excess.empty())
      context_.report("disk use is bounded", excess, context_.cluster.host_of(replica).name());
  }
}

}  // namespace atomix::sim
