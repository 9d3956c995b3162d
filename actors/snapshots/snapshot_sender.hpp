// SPDX-License-Identifier: Apache-2.0
/// \file Answers members and clients that ask for parts of a snapshot, and replaces a file that
/// turns out to be damaged.
#pragma once

#include "actors/snapshots/snapshot_transfer.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

class snapshot_sender {
 public:
  snapshot_sender(
      transfer_port& port,
      snapshot_directory directory,
      std::size_t part_bytes,
      raft::entry_id newest)
      : port_(port), directory_(std::move(directory)), part_bytes_(part_bytes), newest_(newest) {}

  void answer(part_wanted what);
  void on_read(part_read& part);
  void on_checked(const snapshot_checked& done);
  /// Treats this snapshot as damaged: it is not sent any more, and a new one is taken.
  void replace(index_t snapshot);
  /// Reports that the snapshot `placed` is in place. It may be older than the newest one.
  void on_snapshot(index_t placed, raft::entry_id newest);
  /// Reports that one more piece of an unfinished snapshot is written. Clients that have only asked
  /// which snapshot they would get are told that it is coming.
  void on_piece_written();
  /// Reports that no snapshot could be taken.
  void on_failure(const std::string& why);
  /// Whether a waiting backup may be sent from memory. Only one such copy is sent at a time.
  [[nodiscard]] bool wants_copy() const;
  /// Reports that the snapshot `last` is in `files` instead of on the disk. Only clients get it,
  /// and it is freed when they have gone.
  void on_copy(raft::entry_id last, const std::shared_ptr<raft::file_system>& files);
  /// Forgets a client. If it was the last waiting client, returns the index that the next snapshot
  /// must reach.
  [[nodiscard]] std::optional<index_t> forget_client(net::connection_id connection);
  void close_idle_files();

  [[nodiscard]] bool is_newest_damaged() const;
  [[nodiscard]] bool is_sending_to_member() const;
  /// Returns where to cut the log after a new snapshot: at `wanted`, or at an earlier entry if a
  /// member that fetches a snapshot, or has just done so, needs what follows it.
  [[nodiscard]] raft::entry_id cut_point(raft::entry_id wanted);
  /// Call this when an operator wants the log cut. Only running transfers then hold it back.
  void release_finished_transfers();

 private:
  struct receiver {
    bool is_client = false;
    node_id id;
    friend auto operator<=>(const receiver&, const receiver&) = default;
  };

  struct upload {
    raft::entry_id last;
    std::string name;                         // of the receiver, for the log
    std::shared_ptr<transferred_file> file;   // null: closed
    std::shared_ptr<raft::file_system> copy;  // null: the file is on the disk
    net::connection_id connection;            // of a client; none for a member
    unsigned age = 0;                         // the number of snapshots taken since it began
    unsigned age_at_rest = 0;  // the number of snapshots taken since it was last seen running
    bool has_begun = false;
    bool is_complete = false;
    bool is_damaged = false;
    bool is_idle = false;  // it was not used since the last `close_idle_files`
  };

  [[nodiscard]] static receiver receiver_of(const snapshot_asker& asker);
  [[nodiscard]] static bool is_still_good(const upload& up, const part_wanted& what);
  [[nodiscard]] bool begin_upload(const part_wanted& what);
  void await_snapshot(const part_wanted& what);
  void read(const part_wanted& what, upload& up);
  void complete(const receiver& to, std::uint64_t bytes);
  void on_damage_report(const part_wanted& what);
  void check_file(index_t snapshot, const std::string& reporter);
  void answer_waiting();
  void refuse(const snapshot_asker& asker, const std::string& why);
  void watch_files();

  transfer_port& port_;
  snapshot_directory directory_;
  std::size_t part_bytes_;
  raft::entry_id newest_;
  raft::entry_id copied_;
  std::weak_ptr<raft::file_system> copy_;  // holds that snapshot in memory
  std::map<receiver, upload> uploads_;
  std::map<receiver, unsigned> reading_;  // requests that wait for the disk
  std::vector<part_wanted> waiting_;      // clients that wait for a snapshot to be taken or checked
  index_t damaged_;
  bool is_checking_ = false;
  bool is_watching_ = false;
  // After a failure: when to retry a snapshot for members.
  transfer_port::time_point take_again_at_;
};

}  // namespace atomix::actors
