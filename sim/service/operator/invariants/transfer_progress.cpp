// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/invariants/transfer_progress.hpp"

#include "actors/base/parse.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "net/wire.pb.h"

#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>
#include <variant>

namespace atomix::sim {
namespace {

// A sender keeps a transfer for eight further snapshots. The rest allows for steps under way.
constexpr std::ptrdiff_t cuts_within_promise = 6;
// One transfer may be lost to a late or repeated frame.
constexpr unsigned wasted_max = 2;
constexpr sim_duration long_transfer = 2 * second;
// A sender forgets a transfer after 30 s without a request.
constexpr sim_duration idle_transfer = 20 * second;

}  // namespace

/// Returns a number that grows with each event that may end a transfer.
std::uint64_t transfer_progress::excuses_for(const transfer& one) const {
  std::uint64_t sum = term_.value();
  // A leader does not wait for lost parts. It asks the next member, and in the end takes its own.
  links& paths = context_.network.paths();
  if (context_.cluster.leader() == one.to)
    sum += paths.counts(one.from, one.to).lost + paths.counts(one.to, one.from).lost;
  for (const host_id host : {one.from, one.to}) {
    if (host >= context_.cluster.replicas()) continue;
    const disk_counts& counts = context_.cluster.disk_of(host).counts();
    sum += counts.failed_writes + counts.failed_syncs + counts.reads_refused;
  }
  return sum;
}

bool transfer_progress::is_excused(process_id sender, const transfer& one) const {
  // Only the steps and disks of the replicas themselves are seen here.
  cluster& c = context_.cluster;
  if (std::max(one.from, one.to) >= c.replicas() || !c.host_of(one.from).runs(sender)) return true;
  if (excuses_for(one) != one.excuses || context_.damaged_snapshots(one.from) != 0) return true;
  if (context_.world.now() > one.last_request + idle_transfer) return true;
  const auto cuts = cuts_.find(sender);
  const auto is_later = [&one](index_t newest) {
    return newest >= one.snapshot;
  };
  return cuts != cuts_.end() && std::ranges::count_if(cuts->second, is_later) > cuts_within_promise;
}

void transfer_progress::on_frame(const arriving_frame& frame) {
  if (frame.content.type == net::frame_type::snapshot_part) {
    if (const auto part = actors::parse<wire::SnapshotPart>(frame.content)) on_part(frame, *part);
  } else if (frame.content.type == net::frame_type::snapshot_request) {
    const auto request = actors::parse<wire::SnapshotRequest>(frame.content);
    const auto running = transfers_.find({frame.receiver, frame.sender});
    if (request && running != transfers_.end()) on_request(running->second, *request);
  }
}

void transfer_progress::on_request(transfer& running, const wire::SnapshotRequest& request) const {
  running.last_request = context_.world.now();
  const bool is_same = index_t{request.index()} == running.snapshot;
  const bool asks_for_data = is_same && !request.without_data() && request.offset() < running.bytes;
  if (asks_for_data && !std::exchange(running.has_begun, true) && running.is_repetition) {
    count_checked(conditional::snapshot_transfer);
    count_waste(running);
  }
  const bool is_last =
      request.offset() < running.bytes && request.offset() + running.part_bytes >= running.bytes;
  if (!is_same || is_last) running.is_requested = true;
}

void transfer_progress::on_part(const arriving_frame& frame, const wire::SnapshotPart& part) {
  if (part.index() == 0) return;
  transfer& last = transfers_[{frame.sender, frame.receiver}];
  // The answer to a request for the newest snapshot has no data.
  const bool is_first = part.offset() == 0 && part.data().empty();
  if (is_first && index_t{part.index()} >= last.snapshot) return begin_next(frame, part, last);
  const std::uint64_t end = part.offset() + part.data().size();
  if (index_t{part.index()} != last.snapshot || part.data().empty() || end <= last.arrived) return;
  last.arrived = end;
  if (end == last.bytes) last.is_requested = true;
  if (context_.world.now() > last.began + long_transfer) context_.note_long_transfer();
}

void transfer_progress::begin_next(
    const arriving_frame& frame, const wire::SnapshotPart& first, transfer& last) {
  const bool is_same = index_t{first.index()} == last.snapshot;
  const bool is_complete = last.arrived == last.bytes;
  if (is_same && !is_complete) return;  // the request was repeated
  const bool is_in_vain = last.has_begun && (is_same || !is_complete);
  const bool is_wasted = is_in_vain && !is_excused(frame.sender, last);
  count_case(conditional::snapshot_transfer, is_in_vain && (is_same || !is_wasted));
  const unsigned wasted = is_wasted ? last.wasted_before : 0;
  last = {frame.from, frame.to, index_t{first.index()}, first.size(), first.part_bytes()};
  last.excuses = excuses_for(last);
  last.began = last.last_request = context_.world.now();
  last.wasted_before = wasted;
  // An offer of the same snapshot may be a late answer, which the receiver ignores. So it counts
  // only when the receiver asks for data.
  last.is_requested = is_same;
  last.is_repetition = is_wasted && is_same;
  if (is_wasted && !is_same) count_waste(last);
}

void transfer_progress::count_waste(transfer& next) const {
  if (++next.wasted_before <= wasted_max) return;
  context_.report(
      "work ends",
      absl::Substitute(
          "begins to fetch a snapshot from $0 again, after $1 transfers that were given up or "
          "repeated without a reason",
          context_.cluster.host_of(next.from).name(),
          next.wasted_before),
      context_.cluster.host_of(next.to).name());
}

void transfer_progress::stepped(const core_step& step) {
  term_ = std::max(term_, step.now.state.term);
  const auto* const kept = std::get_if<raft::snapshot_kept>(&step.in);
  if (kept == nullptr) return;
  const std::size_t replica = context_.cluster.replica_of(step.now.self);
  const process_id sender = context_.world.running();
  const auto snapshots = raft::snapshots_among(data_files(context_.cluster.disk_of(replica)));
  cuts_[sender].push_back(snapshots.empty() ? index_t{} : snapshots.front());
  if (!kept->start.configured.is_none()) return;  // a snapshot to install, not a cut
  for (auto& [processes, one] : transfers_) {
    if (processes.first != sender || !one.has_begun || one.is_requested) continue;
    // The first cut may have been chosen before the transfer began.
    if (++one.cuts == 1 || kept->start.id.index <= one.snapshot) continue;
    if (is_excused(sender, one) || !context_.cluster.host_of(one.to).runs(processes.second)) {
      count_exempt(conditional::snapshot_transfer);
      continue;
    }
    context_.report(
        "work ends",
        absl::Substitute(
            "cuts its log at index $0 while $1 fetches snapshot $2, so that member will need "
            "another snapshot",
            kept->start.id.index.value(),
            context_.cluster.host_of(one.to).name(),
            one.snapshot.value()),
        context_.cluster.host_of(replica).name());
  }
}

}  // namespace atomix::sim
