// SPDX-License-Identifier: Apache-2.0
// The two files of a server: "vote" and "log". The log file is a series of records with checksums.
#pragma once

#include <atomix/context.hpp>

#include <memory>

#include "convert.hpp"

namespace libraft_example {

// After an error the process must end: what a failed write or sync has left is not known.
class storage {
 public:
  explicit storage(atomix::context& c) : context_(c) {}

  // These three block.
  absl::Status recover();
  absl::Status save_vote(raft_term term, raft_id candidate);
  absl::Status bootstrap(const raft_entry& first);

  // These three run on the helper thread, in order. Each future is ready after the sync.
  atomix::future<void> append(entry_list entries);
  atomix::future<void> truncate(raft_index from);
  // Keeps `trailing` entries before the snapshot's end. 0: the snapshot replaces the whole log.
  atomix::future<void> save_snapshot(wire::Snapshot snapshot, unsigned trailing);

  const wire::Vote& vote() const { return vote_; }
  const wire::Log& log() const { return log_; }  // with the changes that are still being written
  raft_index next_index() const { return log_.first_index() + log_.entries_size(); }

 private:
  using file_work = std::function<absl::Status(atomix::raft::file_system&)>;

  void apply(const wire::Log& change);
  atomix::future<void> add_record(raft_index first_index, entry_list entries);
  atomix::future<void> in_background(file_work work);
  file_work rewrite_log() const;
  std::string path(const char* file) const { return context_.directory() + "/" + file; }

  atomix::context& context_;
  wire::Vote vote_;
  wire::Log log_;
  std::shared_ptr<absl::Status> first_error_ = std::make_shared<absl::Status>();  // of the helper
};

}  // namespace libraft_example
