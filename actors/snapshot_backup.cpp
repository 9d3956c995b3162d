// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshot_backup.hpp"

#include "actors/replica_actors.hpp"
#include "actors/replica_state.hpp"

#include "raft/storage/log.hpp"
#include "raft/storage/snapshot_file.hpp"
#include "raft/storage/text_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/time/clock.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

/// What held in the old cluster, and its only member.
raft::log_start beginning_of(raft::log_start old, const restored_member& as) {
  old.members = cluster_of_one(
      std::move(old.members),
      as.cluster_uuid,
      id_of(as.uuid),
      {as.uuid, as.name, as.address},
      as.begins_behind);
  old.id.index = old.configured = as.begins_behind;
  return old;
}

absl::Status check_empty(raft::file_system& files, const std::string& directory) {
  const auto names = files.list(directory);
  if (absl::IsNotFound(names.status())) return absl::OkStatus();
  if (!names.ok()) return names.status();
  if (names->empty()) return absl::OkStatus();
  return absl::AlreadyExistsError(
      absl::StrCat(directory, " is not empty: name a directory that does not exist yet"));
}

absl::Status set_up(raft::file_system& files, const restored_member& as) {
  raft::log_options options;
  options.directory = as.directory;
  options.cluster = as.cluster_name;
  options.node = as.name;
  options.fresh_uuid = as.uuid;
  raft::opened_log nothing;
  return raft::log::open(files, options, nothing).status();
}

}  // namespace

raft::configuration cluster_of_one(
    raft::configuration old,
    const std::string& uuid,
    node_id id,
    const raft::member_facts& member,
    index_t begins_behind) {
  old.voters = {id};
  old.outgoing.clear();
  old.learners.clear();
  old.successors.clear();
  old.cluster = uuid;
  old.restored_at = begins_behind;
  old.members = {{id, member}};
  return old;
}

index_t first_index_above(std::uint64_t highest_known) {
  const auto now = std::max<std::int64_t>(absl::ToUnixMicros(absl::Now()), 0);
  return index_t{std::max(highest_known, static_cast<std::uint64_t>(now)) + 1};
}

absl::StatusOr<snapshot_summary> inspect_snapshot(
    raft::file_system& files, const std::string& path) {
  auto tables = load_tables(files, path);
  if (!tables.ok()) return tables.status();
  // The machines' states are read for their checksums only.
  if (auto whole = raft::check_snapshot(files, path); !whole.ok()) return whole.status();
  snapshot_summary found;
  found.start = std::move((*tables)->start);
  found.bytes = (*tables)->bytes;
  found.sessions = (*tables)->sessions.size();
  for (const auto& [name, number] : (*tables)->directory.names())
    ++found.resources[(*tables)->directory.at(number).type];
  return found;
}

absl::Status restore_snapshot(
    raft::file_system& files, const std::string& path, const restored_member& as) {
  if (const auto whole = raft::check_snapshot(files, path); !whole.ok()) return whole.status();
  auto from = raft::snapshot_reader::open(files, path);
  if (!from.ok()) return from.status();
  if (as.begins_behind <= (*from)->start().id.index) {
    return absl::InvalidArgumentError(absl::StrCat(
        "the log must begin behind entry ", (*from)->start().id.index.value(), ", the last one"));
  }
  if (auto s = check_empty(files, as.directory); !s.ok()) return s;
  if (auto s = set_up(files, as); !s.ok()) return s;
  const std::string draft = absl::StrCat(as.directory, "/restored.snapshot.new");
  auto to = raft::snapshot_writer::create(files, draft, beginning_of((*from)->start(), as), true);
  if (!to.ok()) return to.status();
  for (;;) {
    const auto part = (*from)->next();
    if (!part.ok()) return part.status();
    if (!part->has_value()) break;
    if (auto s = (*to)->add(**part); !s.ok()) return s;
  }
  if (auto s = (*to)->finish(); !s.ok()) return s;
  return raft::put_in_place(
      files,
      as.directory,
      draft,
      absl::StrCat(as.directory, "/", raft::snapshot_name(as.begins_behind)),
      true);
}

}  // namespace atomix::actors
