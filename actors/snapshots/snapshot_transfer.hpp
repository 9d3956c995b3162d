// SPDX-License-Identifier: Apache-2.0
/// \file What both ends of a snapshot's transfer share. The protocol is in
/// docs/internals/wire_format.md.
#pragma once

#include "actors/base/world.hpp"
#include "actors/messages/snapshot_messages.hpp"

#include "net/wire.pb.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <variant>

namespace atomix::actors {

struct snapshot_directory {
  raft::file_system* files = nullptr;
  std::string path;
  bool durable = true;

  [[nodiscard]] std::string path_of(index_t snapshot) const {
    return path + "/" + raft::snapshot_name(snapshot);
  }
};

/// Used by one job of the disk worker at a time.
struct transferred_file {
  std::string path;
  std::unique_ptr<raft::file> data;
  std::uint64_t size = 0;
  std::uint64_t unsynced = 0;  // written since the last sync
};

/// What `snapshot_fetcher` and `snapshot_sender` need from their actor. No call re-enters them.
class transfer_port {
 public:
  using time_point = std::chrono::steady_clock::time_point;
  using disk_result =
      std::variant<std::monostate, part_stored, snapshot_fetched, part_read, snapshot_checked>;

  virtual ~transfer_port() = default;

  [[nodiscard]] virtual time_point now() const = 0;
  [[nodiscard]] virtual std::string name_of(node_id member, const char* if_unknown) const = 0;
  virtual void log(severity level, const std::string& sentence) = 0;
  virtual void send(const snapshot_asker& to, std::string frames) = 0;
  /// Runs `work` on the disk worker. The result goes to the caller's `on_stored`, `on_fetched`,
  /// `on_read` or `on_checked`.
  virtual void run(disk_lane lane, std::function<disk_result()> work) = 0;
  /// Takes a snapshot once this entry is applied, unless one is in progress.
  virtual void take_snapshot(index_t at_least) = 0;
  /// Calls `snapshot_sender::close_idle_files` after the delay.
  virtual void set_idle_timer(std::chrono::seconds delay) = 0;
  /// Calls `snapshot_fetcher::abandon_if_stalled` after the delay.
  virtual void set_stall_timer(std::chrono::seconds delay) = 0;
};

}  // namespace atomix::actors
