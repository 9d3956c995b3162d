// SPDX-License-Identifier: Apache-2.0
/// \file Makes save orders durable, in order, all that wait with one sync (group commit).
#pragma once

#include "actors/base/world.hpp"
#include "actors/messages/interfaces.hpp"

#include "raft/storage/log.hpp"

#include <functional>

namespace atomix::actors {

struct log_writer_parts {
  disk_worker* disk = nullptr;
  std::shared_ptr<raft::log> log;
  std::uint64_t prepare_distance = 0;
  log_sink say;
  std::function<bool()> is_directory_gone = [] {
    return false;
  };
};

struct log_writer_state {
  static constexpr const char* name = "log_writer";

  replica_refs actors;
  disk_worker* disk = nullptr;
  log_sink say;
  std::function<bool()> is_directory_gone;
  bool awaits_directory = false;  // it was gone, and no write has succeeded since
  std::shared_ptr<raft::log> log;
  std::vector<raft::save_batch> waiting;  // batches that arrived during a write
  bool writing = false;
  bool is_on_disk = false;  // that write has batches, and is not only a promise
  bool failed = false;
  write_postponed postponed;           // retried at `write_due`
  index_t saved;                       // the last entry that was written
  std::optional<cut_order> early_cut;  // a cut whose snapshot was ahead of the log
  bool has_warned = false;
  bool preparing = false;
  std::uint64_t prepare_distance = 0;
  std::uint64_t bytes_since_prepare = 0;
  caf::actor_clock::time_point write_began;
  caf::actor_clock::time_point seal_at;  // unless another write begins before
  bool is_seal_timer_set = false;
  std::shared_ptr<bool> life = std::make_shared<bool>();  // disk work may end after the actor
};

/// Answers to the node: `log_saved` in the order of the save orders, `log_loaded`, or, once,
/// `log_failed`, after which nothing more is saved. Waits while the disk is full, or the directory
/// is gone. Preallocates the log once every `prepare_distance` bytes, because the request is not
/// free. Seals the log when no write has followed for a while.
log_writer_actor::behavior_type log_writer(
    log_writer_actor::stateful_pointer<log_writer_state> self, const log_writer_parts& parts);

}  // namespace atomix::actors
