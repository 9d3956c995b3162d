// SPDX-License-Identifier: Apache-2.0
#include "storage.hpp"

#include "records.hpp"

namespace libraft_example {

absl::Status storage::recover() {
  const auto votes = records::read(context_.files(), path("vote"));
  if (!votes.ok()) return votes.status();
  vote_.set_term(1);  // of a new cluster
  if (!votes->empty()) vote_.ParseFromString(votes->front());

  const auto changes = records::read(context_.files(), path("log"));
  if (!changes.ok()) return changes.status();
  log_.set_first_index(1);
  if (!changes->empty()) log_.ParseFromString(changes->front());
  for (size_t i = 1; i < changes->size(); ++i) {
    wire::Log change;
    static_cast<void>(change.ParseFromString((*changes)[i]));
    apply(change);
  }
  // This drops a torn end. It also syncs what a killed process has left in the page cache.
  return rewrite_log()(context_.files());
}

absl::Status storage::save_vote(raft_term term, raft_id candidate) {
  vote_.set_term(term);
  vote_.set_candidate(candidate);
  return records::replace(context_.files(), path("vote"), vote_.SerializeAsString());
}

absl::Status storage::bootstrap(const raft_entry& first) {
  *log_.mutable_entries() = to_wire(std::span{&first, 1});
  return rewrite_log()(context_.files());
}

atomix::future<void> storage::append(entry_list entries) {
  return add_record(next_index(), std::move(entries));
}

atomix::future<void> storage::truncate(raft_index from) {
  return add_record(from, {});
}

atomix::future<void> storage::save_snapshot(wire::Snapshot snapshot, unsigned trailing) {
  const raft_index after = snapshot.index() + 1;
  if (trailing == 0) {
    log_.clear_entries();
    log_.set_first_index(after);
  } else if (after > log_.first_index() + trailing) {
    const raft_index dropped = after - trailing - log_.first_index();
    log_.mutable_entries()->DeleteSubrange(0, static_cast<int>(dropped));
    log_.set_first_index(after - trailing);
  }
  *log_.mutable_snapshot() = std::move(snapshot);
  return in_background(rewrite_log());
}

void storage::apply(const wire::Log& change) {
  while (next_index() > change.first_index())
    log_.mutable_entries()->RemoveLast();
  log_.mutable_entries()->MergeFrom(change.entries());
}

atomix::future<void> storage::add_record(raft_index first_index, entry_list entries) {
  wire::Log change;
  change.set_first_index(first_index);
  *change.mutable_entries() = std::move(entries);
  apply(change);
  return in_background([file = path("log"), record = change.SerializeAsString()](auto& files) {
    return records::append(files, file, record);
  });
}

// Work that waits behind a failure must not run: it would leave a gap in the log.
atomix::future<void> storage::in_background(file_work work) {
  return context_.with_files([work = std::move(work), error = first_error_](auto& files) {
    if (error->ok()) *error = work(files);
    return *error;
  });
}

storage::file_work storage::rewrite_log() const {
  return [file = path("log"), record = log_.SerializeAsString()](auto& files) {
    return records::replace(files, file, record);
  };
}

}  // namespace libraft_example
