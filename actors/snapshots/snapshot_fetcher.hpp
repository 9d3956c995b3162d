// SPDX-License-Identifier: Apache-2.0
/// \file Fetches the snapshot of another member, checks it and puts it in place.
#pragma once

#include "actors/snapshots/snapshot_transfer.hpp"
#include "actors/snapshots/snapshot_window.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace atomix::actors {

enum class snapshot_use : std::uint8_t {
  keep,     ///< it replaces a snapshot that this member would take itself
  install,  ///< this member continues from it
};

class snapshot_fetcher {
 public:
  snapshot_fetcher(transfer_port& port, snapshot_directory directory)
      : port_(port), directory_(std::move(directory)) {}

  /// Begins a download. Call it repeatedly while the snapshot is wanted: a download without
  /// progress since the last call looks for lost frames.
  void fetch(node_id from, index_t at_least, snapshot_use use);
  void receive(node_id from, wire::SnapshotPart& part);
  void on_stored(const part_stored& done);
  /// Returns true if the snapshot is in place.
  [[nodiscard]] bool on_fetched(const snapshot_fetched& done);
  /// Ends a download that has had neither a call of `fetch` nor data for half a minute. Nobody says
  /// when a snapshot is no longer wanted, for example because this member has stopped leading.
  void abandon_if_stalled();

  /// Whether the download has made progress since the last call of `fetch`.
  [[nodiscard]] bool makes_progress() const {
    return download_ && (download_->has_progress || download_->is_storing);
  }
  [[nodiscard]] bool is_receiving() const { return download_ && download_->window; }
  /// The size of a snapshot to install that the disk had no room for since the last call; else 0.
  [[nodiscard]] std::uint64_t take_unfit_bytes() { return std::exchange(unfit_bytes_, 0); }

 private:
  using time_point = snapshot_window::time_point;

  struct download {
    // Identifies this download; disk results for earlier ones are ignored.
    std::uint64_t number = 0;
    node_id from;
    index_t at_least;
    snapshot_use use = snapshot_use::keep;
    index_t index;                          // of the snapshot, once the sender has named it
    std::optional<snapshot_window> window;  // also set once the sender has named the snapshot
    std::shared_ptr<transferred_file> file;
    time_point ask_again_at;  // when to ask for the newest snapshot again
    time_point active_at;     // when it was last wanted, or stored data
    bool is_storing = false;
    bool is_complete = false;  // it is being checked
    bool has_progress = true;
    bool was_coming = false;  // the sender has said that it is still taking the snapshot
  };

  [[nodiscard]] wire::SnapshotRequest request_for(std::uint64_t offset) const;
  void send(std::string frames);
  void ask_for_newest();
  void look_for_losses();
  void begin(const wire::SnapshotPart& first);
  void add(wire::SnapshotPart& part);
  void proceed();
  void store(std::string bytes);
  void finish();
  void fail(const absl::Status& why);
  void abandon();
  void watch();
  [[nodiscard]] std::string sender_name() const;

  transfer_port& port_;
  snapshot_directory directory_;
  std::optional<download> download_;
  std::uint64_t downloads_ = 0;
  index_t installed_;      // the last snapshot that was fetched for `install`
  unsigned failures_ = 0;  // consecutive failures
  time_point retry_at_;
  bool is_watching_ = false;  // the stall timer is set
  std::uint64_t unfit_bytes_ = 0;
  // The last snapshot that arrived damaged, until its sender has answered the report.
  node_id damaged_from_;
  index_t damaged_;
};

}  // namespace atomix::actors
