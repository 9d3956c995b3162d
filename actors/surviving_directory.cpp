// SPDX-License-Identifier: Apache-2.0
// Recovery adds a snapshot far ahead of the log, which names a new cluster. The newest snapshot
// counts, so the log restarts after it at the next start.
#include "actors/surviving_directory.hpp"

#include "actors/assembly/log_replay.hpp"
#include "actors/assembly/snapshot_backup.hpp"
#include "actors/rules/cluster_note.hpp"
#include "actors/rules/format_1.hpp"
#include "actors/rules/message_record.hpp"
#include "actors/rules/missing_features.hpp"
#include "actors/rules/refused_command.hpp"
#include "actors/rules/replica_start.hpp"

#include "resources/session.pb.h"

#include "raft/core/configuration.hpp"
#include "raft/storage/directory/directory_scan.hpp"
#include "raft/storage/directory/origin.hpp"
#include "raft/storage/directory/set_aside.hpp"
#include "raft/storage/directory/setup.hpp"
#include "raft/storage/log/end_mark.hpp"
#include "raft/storage/log/segment.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <optional>
#include <set>
#include <utility>

namespace atomix::actors {
namespace {

absl::Status needs_other_program(const char* who_uses, const std::string& what) {
  return absl::FailedPreconditionError(
      absl::Substitute(
          "$0 '$1', which this program does not have. Call atomix::recover in the program that has "
          "it.",
          who_uses,
          what));
}

absl::Status check_fit_to_recover(const member_notes& notes) {
  const auto wrong = notes.read(note::wrong_state);
  if (!wrong.ok() || wrong->empty()) return wrong.status();
  return absl::FailedPreconditionError(
      absl::Substitute(
          "The data of this member is known to be wrong: $0. Recover another member. If none is "
          "left, and wrong data is better than none, delete $1.",
          *wrong->begin(),
          notes.path_of(note::wrong_state)));
}

/// Derives a lost identity from the note `cluster` and the names of the segments.
std::optional<raft::identity> derive_identity(
    raft::file_system& files, const std::string& directory) {
  raft::identity id;
  id.uuid = member_notes::owner_of(files, directory, note::cluster);
  const auto known = cluster_note::parse(
      member_notes{files, directory, id.uuid}.read(note::cluster).value_or(note_values{}));
  std::set<std::uint64_t> segments;
  for (const std::string& name : files.list(directory).value_or(std::vector<std::string>{}))
    if (const auto sequence = raft::sequence_of(name)) segments.insert(*sequence);
  if (!known || segments.empty()) return std::nullopt;
  id.cluster = known->cluster_name;
  id.node = known->name;
  id.made_in = raft::format_with_members;
  id.first = *segments.begin();
  id.segments = *segments.rbegin();
  return id;
}

/// Who recovers cannot restore this member from the others.
absl::Status as_last_resort(const absl::Status& error) {
  if (!absl::IsDataLoss(error)) return error;
  return absl::DataLossError(
      raft::cause_of_damage(error) + " Recover another member, or restore a backup.");
}

}  // namespace

surviving_directory::surviving_directory(
    raft::file_system& files, std::string directory, resources::machine_registry machines)
    : files_(&files), directory_(std::move(directory)), machines_(std::move(machines)) {}

absl::StatusOr<surviving_directory> surviving_directory::open(
    raft::file_system& files, std::string directory, resources::machine_registry machines) {
  surviving_directory found{files, std::move(directory), std::move(machines)};
  if (auto s = found.read(); !s.ok()) return s;
  if (auto s = found.check_types(); !s.ok()) return s;
  return found;
}

absl::Status surviving_directory::read() {
  auto owner = raft::read_identity(*files_, directory_);
  const bool is_damaged = absl::IsDataLoss(owner.status()) || raft::is_unreadable(owner.status());
  if (is_damaged || (owner.ok() && !owner->has_value())) {
    if (auto derived = derive_identity(*files_, directory_)) {
      damage_ =
          owner.ok() ? directory_ + "/identity is missing." : raft::cause_of_damage(owner.status());
      owner = std::move(derived);
    }
  }
  if (!owner.ok()) return as_last_resort(owner.status());
  if (!owner->has_value()) {
    if (auto s = raft::check_no_restore_began(*files_, directory_); !s.ok()) return s;
    return absl::NotFoundError(
        absl::StrCat(directory_, " is not a data directory: name that of a surviving member."));
  }
  owner_ = **owner;
  auto held = files_->lock(directory_);
  if (!held.ok()) return held.status();
  lock_ = *std::move(held);
  const member_notes notes{*files_, directory_, owner_.uuid};
  is_reserve_ = !notes.read(note::reserve).value_or(note_values{}).empty();
  if (auto s = check_fit_to_recover(notes); !s.ok()) return s;
  auto identity = identity_of(owner_.node, owner_.uuid, owner_.made_in, notes);
  if (!identity.ok()) return identity.status();
  identity_ = *std::move(identity);
  const auto names = files_->list(directory_);
  if (!names.ok()) return names.status();
  auto found = raft::scan_up_to_damage(*files_, directory_, owner_, *names);
  if (!found.ok()) return as_last_resort(found.status());
  log_ = std::move(found->log.recovered);
  mapped_ = std::move(found->log.mapped);
  if (!found->log.damage.empty()) damage_ = std::move(found->log.damage);
  members_ = configurations_in(log_).last.value_or(raft::configuration{});
  if (!last().id.index.is_none()) return absl::OkStatus();
  if (auto s = raft::check_origin(*files_, directory_, found->snapshots); !s.ok()) return s;
  return absl::NotFoundError(
      absl::StrCat("The log in ", directory_, " is empty: recover from another member."));
}

survivor surviving_directory::summary() const {
  const raft::entry_id end = last().id;
  survivor found{owner_.node, {}, {}, end.term.value(), end.index.value(), owner_.cluster};
  found.is_reserve = is_reserve_;
  found.damage = damage_;
  found.missing_features = missing_features(members_, machines_);
  for (const auto& [id, facts] : members_.members)
    (facts.name == owner_.node ? found.address : found.others[facts.name]) = facts.address;
  return found;
}

absl::Status surviving_directory::recover(const recovered_cluster& as) && {
  if (as.begins_behind <= last().id.index) {
    return absl::InvalidArgumentError(
        absl::StrCat("The new log must begin after entry ", last().id.index.value(), "."));
  }
  absl::StatusOr<std::shared_ptr<decoded_snapshot>> snapshot{nullptr};
  if (const index_t index = log_.start.id.index; !index.is_none()) {
    const std::string path = absl::StrCat(directory_, "/", raft::snapshot_name(index));
    snapshot = load_state(*files_, path, machines_);
  }
  if (!snapshot.ok()) return snapshot.status();
  std::size_t intact = 0;
  if (auto s = mapped_.copy(log_.entries, intact); !s.ok()) return s;
  log_.entries.push_back(founding_entry(as));
  auto state = replay_log(machines_, *std::move(snapshot), std::move(log_.entries));
  if (!state.ok()) return state.status();
  if (!state->unsavable_type.empty()) {
    return absl::FailedPreconditionError(
        absl::Substitute(
            "Resources of type '$0' cannot be saved: add state() to their machine.",
            state->unsavable_type));
  }
  // From here on the directory never starts as a member of the old cluster.
  const raft::origin from{raft::origin_kind::recovery, as.begins_behind};
  absl::Status forgotten =
      files_->remove(member_notes{*files_, directory_, {}}.path_of(note::cluster));
  if (!forgotten.ok() && !absl::IsNotFound(forgotten)) return forgotten;
  if (auto s = raft::write_origin(*files_, directory_, from); !s.ok()) return s;
  state->start.cluster_name = owner_.cluster;
  snapshot_writing file{*files_, directory_, *std::move(state), true};
  for (;;) {
    const auto is_complete = file.write_next();
    if (!is_complete.ok()) return is_complete.status();
    if (*is_complete) return damage_.empty() ? absl::OkStatus() : replace_damaged_log();
  }
}

// A start would refuse the damaged log, although the new snapshot makes it needless.
absl::Status surviving_directory::replace_damaged_log() const {
  const auto is_of_log = [](const std::string& name) {
    return raft::sequence_of(name).has_value() || name == raft::end_mark_name;
  };
  if (auto s = raft::set_aside(*files_, directory_, is_of_log); !s.ok()) return s;
  raft::log_options empty;
  empty.directory = directory_;
  empty.cluster = owner_.cluster;
  empty.node = owner_.node;
  empty.fresh_uuid = owner_.uuid;
  empty.fresh_format = owner_.made_in;
  return raft::set_up_directory(*files_, empty, 0).status();
}

raft::entry surviving_directory::last() const {
  if (!log_.entries.empty()) return log_.entries.back();
  return {log_.start.id, raft::entry_kind::time, log_.start.time, {}};
}

// Without its machine, the replay would drop the commands of a type, or misread them.
absl::Status surviving_directory::check_types() const {
  if (auto s = message_record{machines_}.check(members_); !s.ok()) return s;
  log::Entry decoded;
  for (const raft::entry& e : log_.entries) {
    if (e.kind != raft::entry_kind::command) continue;
    if (!decoded.ParseFromString(std::string(e.data.view())) || !decoded.has_command()) continue;
    const std::string& type = decoded.command().type();
    const bool was_on = !is_refused_type(type) && is_on(members_, feature_of_type(type));
    if (!was_on || machines_.knows(type)) continue;
    return needs_other_program("The log uses the resource type", type);
  }
  const std::vector<std::string> missing = missing_features(members_, machines_);
  for (const std::string& feature : missing)
    if (is_version_feature(feature)) return needs_other_program("The log uses", feature);
  const index_t start = log_.start.id.index;
  if (missing.empty() || start.is_none()) return absl::OkStatus();
  const auto tables =
      load_tables(*files_, absl::StrCat(directory_, "/", raft::snapshot_name(start)));
  if (!tables.ok()) return tables.status();
  for (const auto& [name, number] : (*tables)->directory.names()) {
    const std::string& type = (*tables)->directory.at(number).type;
    if (!machines_.knows(type))
      return needs_other_program("The snapshot uses the resource type", type);
  }
  return absl::OkStatus();
}

raft::entry surviving_directory::founding_entry(const recovered_cluster& as) const {
  raft::entry e = last();
  e.id.index = as.begins_behind;
  raft::configuration c = cluster_of_one(
      members_,
      as.uuid,
      identity_.number,
      {identity_.uuid, owner_.node, as.address.empty() ? summary().address : as.address},
      e.id.index);
  c.features.insert({feature_format_2, feature_snapshots});
  if (format_1::is_in_use(members_)) {
    for (const std::string& type : machines_.type_names())
      c.features.insert(feature_of_type(type));
  }
  e.kind = raft::entry_kind::configuration;
  e.data = shared_bytes{raft::encode(c)};
  return e;
}

absl::Status recover_directory(
    raft::file_system& files,
    const std::string& directory,
    const resources::machine_registry& machines,
    const recovered_cluster& as) {
  auto found = surviving_directory::open(files, directory, machines);
  if (!found.ok()) return found.status();
  if (const std::string damage = found->summary().damage; !damage.empty())
    return raft::damaged(damage);
  return (*std::move(found)).recover(as);
}

}  // namespace atomix::actors
