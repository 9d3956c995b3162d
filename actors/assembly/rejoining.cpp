// SPDX-License-Identifier: Apache-2.0
#include "actors/assembly/rejoining.hpp"

#include "actors/rules/replica_start.hpp"

#include "instrumentation/probe.hpp"
#include "raft/storage/damage.hpp"
#include "raft/storage/directory/identity.hpp"
#include "raft/storage/directory/set_aside.hpp"
#include "raft/storage/directory/setup.hpp"
#include "raft/storage/files/memory_file_system.hpp"
#include "raft/storage/log/end_mark.hpp"
#include "raft/storage/log/reserve.hpp"
#include "raft/storage/log/segment.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

// The note's own UUID counts, because the file `identity` may be the damaged one.
struct noted_directory {
  std::string uuid;
  member_notes notes;
  std::optional<cluster_note> known;
  bool has_other_owner = false;  // an intact identity has another UUID
  bool has_same_owner = false;

  noted_directory(raft::file_system& files, const std::string& directory)
      : uuid(member_notes::owner_of(files, directory, note::cluster)),
        notes(files, directory, uuid),
        known(cluster_note::parse(notes.read(note::cluster).value_or(note_values{}))) {
    const auto owner = raft::read_identity(files, directory).value_or(std::nullopt);
    has_same_owner = owner && owner->uuid == uuid;
    has_other_owner = owner && !has_same_owner;
  }
};

std::string why_no_rejoin(const noted_directory& found, const replica_setup& setup) {
  if (!found.known || found.has_other_owner) return "no intact file names its cluster";
  if (found.known->name != setup.name || found.known->cluster_name != setup.cluster) {
    return absl::StrCat(
        "the directory is that of ", found.known->name, " of cluster ", found.known->cluster_name);
  }
  if (found.known->voters < voters_to_rejoin) return "its cluster has fewer than three voters";
  for (const note stops : {note::duplicate, note::copy, note::wrong_state}) {
    if (!found.notes.read(stops).value_or(note_values{"damaged"}).empty())
      return absl::StrCat(found.notes.path_of(stops), " keeps it from starting");
  }
  return {};
}

// Without a third voter, no majority could admit an emptied member.
absl::Status cannot_rejoin(
    const absl::Status& damage, const noted_directory& found, const std::string& why) {
  const bool is_irreplaceable = found.known && found.known->voters < voters_to_rejoin;
  return absl::DataLossError(
      absl::Substitute(
          "$0$3 The member does not mend itself, because $1.$2",
          is_irreplaceable ? raft::cause_of_damage(damage) : std::string{damage.message()},
          why,
          is_irreplaceable ? " Keep its data directory. Recover the member with the most data, or "
                             "restore a backup: see atomix recover --help"
                           : "",
          raft::is_unreadable(damage) ? " A read error may pass: first start it again." : ""));
}

bool belongs_to_old_identity(const std::string& name) {
  return name == "identity" || name == "origin" || name == "members" || name == raft::end_mark_name
         || raft::sequence_of(name) || !raft::snapshots_among({name}).empty()
         || (member_notes::is_note(name) && name != member_notes::file_name_of(note::cluster));
}

}  // namespace

absl::StatusOr<applicant> applicant::begin(
    raft::file_system& files,
    const replica_setup& setup,
    const absl::Status& damage,
    std::uint64_t seed) {
  applicant made;
  auto lock = files.lock(setup.directory);
  if (!lock.ok()) return lock.status();
  made.lock_ = *std::move(lock);
  const noted_directory found{files, setup.directory};
  const std::string why_not = why_no_rejoin(found, setup);
  if (!why_not.empty() || !found.known) return cannot_rejoin(damage, found, why_not);
  made.files_ = &files;
  made.directory_ = setup.directory;
  made.uuid_ = fresh_uuid(seed ^ id_of(found.uuid).value());
  made.known_ = *found.known;
  made.memory_ = raft::memory_file_system();
  absl::Status prepared = made.memory_->make_directory(setup.directory);
  prepared.Update(
      member_notes{*made.memory_, setup.directory, made.uuid_}.write(
          note::cluster, made.known_.values()));
  if (!prepared.ok()) return prepared;
  return made;
}

replica_setup applicant::adapt(replica_setup setup) const {
  setup.uuid = uuid_;
  setup.segment_bytes = 4U << 10U;  // nothing is written
  return setup;
}

absl::Status applicant::record_admission() const {
  raft::remove_set_aside(*files_, directory_);  // of earlier damage
  raft::release_reserve(*files_, directory_);
  cluster_note admitted = known_;
  admitted.is_admitted = true;
  const member_notes notes{*files_, directory_, uuid_};
  absl::Status written = notes.write(note::cluster, admitted.values());
  if (!absl::IsResourceExhausted(written)) return written;
  // The old files go next anyway. After a crash, a start notices that it lacks a snapshot.
  const auto names = files_->list(directory_).value_or(std::vector<std::string>{});
  for (const index_t each : raft::snapshots_among(names))
    files_->remove(absl::StrCat(directory_, "/", raft::snapshot_name(each))).IgnoreError();
  return notes.write(note::cluster, admitted.values());
}

absl::StatusOr<bool> finish_admission(raft::file_system& files, raft::log_options options) {
  const auto is_admitted = [&options](const noted_directory& found) {
    return found.known && found.known->is_admitted && found.known->name == options.node;
  };
  if (!is_admitted({files, options.directory})) return false;
  const auto lock = files.lock(options.directory);
  if (!lock.ok()) return lock.status();
  const noted_directory found{files, options.directory};
  if (!found.known || !is_admitted(found)) return false;  // another process was faster
  if (!found.has_same_owner) {
    sometimes(probe::damaged_member_admitted);
    // The note must be durable before the files go; an earlier process may have ended before that.
    if (auto s = files.sync_directory(options.directory); !s.ok()) return s;
    if (auto s = raft::set_aside(files, options.directory, belongs_to_old_identity); !s.ok())
      return s;
    options.fresh_uuid = found.uuid;
    if (const auto made = raft::set_up_directory(files, options, 0); !made.ok())
      return made.status();
  }
  cluster_note done = *found.known;
  done.is_admitted = false;
  if (auto s = files.sync_directory(options.directory); !s.ok()) return s;
  if (auto s = found.notes.write(note::cluster, done.values()); !s.ok()) return s;
  return true;
}

}  // namespace atomix::actors
