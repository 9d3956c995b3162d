// SPDX-License-Identifier: Apache-2.0
/// \file Answers members and clients that ask for parts of a snapshot, and replaces a file that
/// turns out to be damaged. A part of `snapshot_keeper`, on whose thread it runs.
#pragma once

#include "actors/snapshots/snapshot_transfer.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

class snapshot_sender {
 public:
  explicit snapshot_sender(snapshots_self self) : self_(self) {}

  void answer(part_wanted what);
  void note_read(part_read& part);
  void note_checked(const snapshot_checked& done);
  /// A snapshot of this index was put in place.
  void note_snapshot(index_t index);
  /// No snapshot could be taken.
  void note_failure(const std::string& why);
  void forget_client(net::connection_id connection);
  void close_idle_files();

  [[nodiscard]] bool is_newest_damaged() const;
  /// The log is about to be cut after a new snapshot. Returns `wanted`, or an earlier entry if a
  /// member that fetches a snapshot needs what follows it.
  [[nodiscard]] raft::entry_id limit_cut(raft::entry_id wanted);

 private:
  /// Whether it is a client, and its number.
  using receiver = std::pair<bool, node_id>;

  struct delivery {
    raft::entry_id last;
    std::string name;                        // of the receiver, for the log
    std::shared_ptr<transferred_file> file;  // null: closed
    net::connection_id connection;           // of a client that uses only this one
    unsigned age = 0;                        // in snapshots that were taken meanwhile
    bool can_report = false;                 // older programs do not report damage
    bool has_begun = false;
    bool is_complete = false;
    bool is_damaged = false;
    bool is_idle = false;  // since the last `close_idle_files`
  };

  [[nodiscard]] static receiver receiver_of(const snapshot_asker& asker);
  [[nodiscard]] bool begin_delivery(const part_wanted& what);
  void promise_one(const part_wanted& what);
  void read(const part_wanted& what, delivery& going);
  void note_complete(const receiver& to, std::uint64_t bytes);
  void note_report(const part_wanted& what);
  void check_file(index_t snapshot, const std::string& reporter);
  void answer_waiting();
  void refuse(const snapshot_asker& asker, const std::string& why);
  void transmit(const snapshot_asker& asker, std::string frame);
  void watch_files();

  snapshots_self self_;
  std::map<receiver, delivery> going_;
  std::map<receiver, unsigned> reading_;  // requests that wait for the disk
  std::vector<part_wanted> waiting_;      // clients, for a snapshot that is being taken or checked
  index_t damaged_;
  bool is_checking_ = false;
  bool is_watching_ = false;
  caf::actor_clock::time_point take_again_at_;  // for members, after a failure
};

}  // namespace atomix::actors
