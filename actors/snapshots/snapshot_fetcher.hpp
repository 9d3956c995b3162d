// SPDX-License-Identifier: Apache-2.0
/// \file Fetches the snapshot of another member, checks it and puts it in place. A part of
/// `snapshot_keeper`, on whose thread it runs.
#pragma once

#include "actors/snapshots/snapshot_transfer.hpp"
#include "actors/snapshots/snapshot_window.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace atomix::actors {

enum class snapshot_use : std::uint8_t {
  keep,     ///< in place of one that this member would take
  install,  ///< this member continues from it
};

class snapshot_fetcher {
 public:
  explicit snapshot_fetcher(snapshots_self self) : self_(self) {}

  /// Begins a transfer. Called again and again while the snapshot is wanted: a transfer that has
  /// not moved since the last call looks for lost frames.
  void fetch(node_id from, index_t at_least, snapshot_use use);
  void receive(node_id from, wire::SnapshotPart& part);
  void note_stored(const part_stored& done);
  void note_fetched(snapshot_fetched& done);

  /// Since the last call of `fetch`.
  [[nodiscard]] bool is_moving() const { return now_ && (now_->has_moved || now_->is_storing); }
  [[nodiscard]] bool is_receiving() const { return now_ && now_->window; }

 private:
  using time_point = snapshot_window::time_point;

  struct transfer {
    std::uint64_t number = 0;  // results of the disk worker for an earlier one do not count
    node_id from;
    index_t at_least;
    snapshot_use use = snapshot_use::keep;
    index_t index;                          // of the snapshot, once the sender has named it
    std::optional<snapshot_window> window;  // likewise
    std::shared_ptr<transferred_file> file;
    time_point ask_again_at;  // which snapshot there is
    bool is_storing = false;
    bool is_complete = false;  // it is being checked
    bool has_moved = true;
  };

  [[nodiscard]] wire::SnapshotRequest request_for(std::uint64_t offset) const;
  void ask_which();
  void look_for_losses();
  void begin(const wire::SnapshotPart& first);
  void add(wire::SnapshotPart& part);
  void go_on();
  void store(std::string bytes);
  void finish();
  void fail(const absl::Status& why);
  void abandon();

  snapshots_self self_;
  std::optional<transfer> now_;
  std::uint64_t transfers_ = 0;
  index_t installed_;      // the last one that was fetched for that
  unsigned failures_ = 0;  // in a row
  time_point retry_at_;
  // The last snapshot that arrived damaged, until its sender has answered the report.
  node_id damaged_from_;
  index_t damaged_;
};

}  // namespace atomix::actors
