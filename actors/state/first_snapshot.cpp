// SPDX-License-Identifier: Apache-2.0
#include "actors/state/first_snapshot.hpp"

#include "actors/state/replica_state.hpp"
#include "actors/state/snapshot_writing.hpp"

#include "resources/state/state.hpp"

#include <absl/strings/str_cat.h>

#include <tuple>
#include <utility>

namespace atomix::actors {

absl::StatusOr<std::shared_ptr<raft::snapshot_reader>> write_empty_snapshot(
    raft::file_system& files,
    const std::string& directory,
    const raft::configuration& members,
    bool durable) {
  const index_t at = members.founded_at;
  decoded_snapshot nothing;
  encoded_snapshot encoded;
  encoded.start = {{term_t{1}, at}, log_time{}, at, members};
  encoded.parts.emplace_back(1, label_of_tables(0));
  encoded.parts.emplace_back(1, resources::saved(std::tie(nothing.sessions, nothing.directory)));
  snapshot_writing file{files, directory, std::move(encoded), durable};
  absl::StatusOr<bool> is_complete = false;
  while (is_complete.ok() && !*is_complete)
    is_complete = file.write_next();
  if (!is_complete.ok()) return is_complete.status();
  auto reader =
      raft::snapshot_reader::open(files, absl::StrCat(directory, "/", raft::snapshot_name(at)));
  if (!reader.ok()) return reader.status();
  return std::shared_ptr<raft::snapshot_reader>{*std::move(reader)};
}

}  // namespace atomix::actors
