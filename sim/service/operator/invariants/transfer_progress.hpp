// SPDX-License-Identifier: Apache-2.0
/// \file Checks that no snapshot is transferred in vain. Under load, a member that has to begin
/// again each time never catches up.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace atomix::wire {
class SnapshotPart;     // NOLINT(readability-identifier-naming)
class SnapshotRequest;  // NOLINT(readability-identifier-naming)
}  // namespace atomix::wire

namespace atomix::sim {

/// While a member fetches a snapshot, the sender keeps the log after it, and neither side turns to
/// a newer one. A snapshot that has arrived is not fetched again and again. Errors of a disk, a new
/// term and several newer snapshots excuse each of these.
class transfer_progress final : public frame_watcher {
 public:
  /// Tells `context` of the progress of long transfers, also between the operator's own servers.
  explicit transfer_progress(operator_context& context)
      : frame_watcher(context.cluster.traffic()), context_(context) {}

  void stepped(const core_step& step);

 private:
  /// The last transfer between two processes.
  struct transfer {
    host_id from = 0;
    host_id to = 0;
    index_t snapshot;
    std::uint64_t bytes = 0;
    std::uint64_t part_bytes = 0;
    std::uint64_t excuses = 0;  // the value of `excuses_for` at its start
    sim_time began = 0;
    sim_time last_request = 0;
    std::uint64_t arrived = 0;   // the end of the furthest part
    bool has_begun = false;      // data was asked for
    bool is_requested = false;   // the last part was asked for, or the receiver has given up
    bool is_repetition = false;  // its snapshot has arrived before, and no event excuses that
    unsigned cuts = 0;           // cuts of the sender's log since the transfer began
    unsigned wasted_before = 0;  // wasted transfers in a row before this one
  };
  using process_pair = std::pair<process_id, process_id>;  // sender, receiver

  void on_frame(const arriving_frame& frame) override;
  void on_request(transfer& running, const wire::SnapshotRequest& request) const;
  void on_part(const arriving_frame& frame, const wire::SnapshotPart& part);
  void begin_next(const arriving_frame& frame, const wire::SnapshotPart& first, transfer& last);
  void count_waste(transfer& next) const;
  [[nodiscard]] std::uint64_t excuses_for(const transfer& one) const;
  [[nodiscard]] bool is_excused(process_id sender, const transfer& one) const;

  operator_context& context_;
  std::map<process_pair, transfer> transfers_;
  std::map<process_id, std::vector<index_t>> cuts_;  // the newest snapshot at each cut of the log
  term_t term_;                                      // the highest so far
};

}  // namespace atomix::sim
