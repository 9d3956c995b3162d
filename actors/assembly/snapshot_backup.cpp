// SPDX-License-Identifier: Apache-2.0
#include "actors/assembly/snapshot_backup.hpp"

#include "actors/rules/features.hpp"
#include "actors/rules/replica_setup.hpp"
#include "actors/state/replica_state.hpp"

#include "resources/access/machine.hpp"

#include "instrumentation/planted.hpp"
#include "raft/storage/directory/restored_directory.hpp"
#include "raft/storage/files/text_file.hpp"
#include "raft/storage/log.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>
#include <absl/time/clock.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

/// Returns the start of the new cluster's log: the old settings, with `as` as the only member.
raft::log_start beginning_of(raft::log_start old, const restored_member& as) {
  old.members = cluster_of_one(
      std::move(old.members),
      as.cluster_uuid,
      id_of(as.uuid),
      {as.uuid, as.name, as.address},
      as.begins_behind);
  old.cluster_name = as.cluster_name;
  old.id.index = old.configured = as.begins_behind;
  return old;
}

raft::log_options log_options_of(const restored_member& as) {
  raft::log_options options;
  options.directory = as.directory;
  options.cluster = as.cluster_name;
  options.node = as.name;
  options.fresh_uuid = as.uuid;
  return options;
}

auto fresh_rules_for(const raft::snapshot_reader& snapshot) {
  auto host = std::make_unique<resources::typed_machine_host<resources::access::machine>>();
  host->begin_at(version_in_force(snapshot.start().members, resources::access::system_name));
  return host;
}

// A machine's state follows its label. Parts are counted from the one with the shape of the tables.
bool is_label_of_rules(
    std::uint64_t position, const std::string& part, const resources::directory& names) {
  if (position < 2 || position % 2 != 0) return false;
  const std::optional<machine_label> label = decode_label(part);
  return label && names.has(label->number)
         && names.at(label->number).type == resources::access::system_name;
}

absl::StatusOr<resources::access::rules> read_rules(
    raft::file_system& files, const std::string& path, const resources::directory& names) {
  if (!names.find(resources::access::system_name)) return resources::access::rules{};
  const auto from = raft::snapshot_reader::open(files, path);
  if (!from.ok()) return from.status();
  bool are_next = false;
  for (std::uint64_t position = 0;; ++position) {
    const auto part = (*from)->next();
    if (!part.ok()) return part.status();
    if (!part->has_value()) return resources::access::rules{};
    if (const auto host = are_next ? fresh_rules_for(**from) : nullptr; host && host->load(**part))
      return host->machine().current();
    are_next = is_label_of_rules(position, **part, names);
  }
}

// `without_rules_of` is the directory of the snapshot if its rules are to be left out; else null.
absl::Status copy_parts(
    raft::snapshot_reader& from,
    raft::snapshot_writer& to,
    const resources::directory* without_rules_of) {
  bool are_next = false;
  for (std::uint64_t position = 0;; ++position) {
    auto part = from.next();
    if (!part.ok()) return part.status();
    if (!part->has_value()) return to.finish();
    if (are_next) *part = fresh_rules_for(from)->save();
    if (auto s = to.add(**part); !s.ok()) return s;
    are_next =
        without_rules_of != nullptr && is_label_of_rules(position, **part, *without_rules_of);
  }
}

absl::Status write_first_snapshot(
    raft::file_system& files,
    raft::snapshot_reader& from,
    const restored_member& as,
    const resources::directory* without_rules_of) {
  const std::string draft = absl::StrCat(as.directory, "/restored.snapshot.new");
  const auto to = raft::snapshot_writer::create(files, draft, beginning_of(from.start(), as), true);
  if (auto s = to.ok() ? copy_parts(from, **to, without_rules_of) : to.status(); !s.ok()) {
    files.remove(draft).IgnoreError();  // the disk may be full
    return s;
  }
  const std::string path = absl::StrCat(as.directory, "/", raft::snapshot_name(as.begins_behind));
  return raft::put_in_place(files, as.directory, draft, path, true);
}

/// The planted bug: the directory can be started before it has the snapshot.
absl::Status restore_identity_first(
    raft::file_system& files, raft::snapshot_reader& from, const restored_member& as) {
  if (const auto names = files.list(as.directory); names.ok() && !names->empty())
    return absl::AlreadyExistsError(absl::StrCat(as.directory, " is not empty"));
  raft::opened_log nothing;
  if (auto s = raft::log::open(files, log_options_of(as), nothing).status(); !s.ok()) return s;
  return write_first_snapshot(files, from, as, nullptr);
}

}  // namespace

std::string restored_cluster_name(const std::string& chosen, const snapshot_summary& backup) {
  if (!chosen.empty()) return chosen;
  return backup.start.cluster_name.empty() ? "atomix" : backup.start.cluster_name;
}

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
  old.spares.clear();
  old.restored_from = std::exchange(old.cluster, uuid);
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
  auto rules = read_rules(files, path, (*tables)->directory);
  if (!rules.ok()) return rules.status();
  snapshot_summary found;
  found.rules = *std::move(rules);
  found.start = std::move((*tables)->start);
  found.bytes = (*tables)->bytes;
  found.sessions = (*tables)->sessions.size();
  for (const auto& [name, number] : (*tables)->directory.names())
    ++found.resources[(*tables)->directory.at(number).type];
  return found;
}

absl::Status restore_snapshot(
    raft::file_system& files, const std::string& path, const restored_member& as) {
  return restore_snapshot(files, path, files, as);
}

absl::Status restore_snapshot(
    raft::file_system& backups,
    const std::string& path,
    raft::file_system& files,
    const restored_member& as) {
  if (const auto whole = raft::check_snapshot(backups, path); !whole.ok()) return whole.status();
  auto from = raft::snapshot_reader::open(backups, path);
  if (!from.ok()) return from.status();
  if (as.begins_behind <= (*from)->start().id.index) {
    return absl::InvalidArgumentError(
        absl::Substitute(
            "the log must begin behind entry $0, the last one", (*from)->start().id.index.value()));
  }
  if (planted(bug::unfinished_restore_starts)) return restore_identity_first(files, **from, as);
  const auto tables =
      as.drops_rules ? load_tables(backups, path) : std::shared_ptr<decoded_snapshot>{};
  if (!tables.ok()) return tables.status();
  return raft::restore_directory(files, log_options_of(as), as.begins_behind, [&] {
    return write_first_snapshot(files, **from, as, *tables ? &(*tables)->directory : nullptr);
  });
}

}  // namespace atomix::actors
