// SPDX-License-Identifier: Apache-2.0
#include "actors/assembly/data_directory.hpp"

#include "actors/assembly/rejoining.hpp"
#include "actors/rules/format_1.hpp"

#include "raft/base/permanent_error.hpp"
#include "raft/core/message_check.hpp"
#include "raft/storage/damage.hpp"
#include "raft/storage/log/reserve.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

absl::Status check_list_is_given(
    const replica_setup& setup, const raft::opened_log& found, const log_of_members& known) {
  if (!format_1::has_created(found.made_in) || known.first || !setup.members.empty())
    return absl::OkStatus();
  return permanent(
      absl::InvalidArgumentError(
          absl::StrCat(
              "the list of members is empty, and ", setup.directory, " does not know them yet")));
}

// The log is cut by whole segments, so a small disk needs small ones.
std::uint64_t segment_bytes_for(const world& world, const replica_setup& setup) {
  constexpr std::uint64_t least = 64U << 10U;
  world.files->make_directory(setup.directory).IgnoreError();  // opening the log reports any error
  const auto space = world.files->space(setup.directory);
  if (!space) return setup.segment_bytes;
  return std::min(setup.segment_bytes, std::max(space->total_bytes / 16, least));
}

raft::log_options log_options_of(const world& world, const replica_setup& setup) {
  raft::log_options options;
  options.directory = setup.directory;
  options.cluster = setup.cluster;
  options.node = setup.name;
  options.fresh_uuid = setup.uuid.empty() ? fresh_uuid(world.seed) : setup.uuid;
  options.segment_bytes = setup.segment_bytes;
  options.level = setup.durability;
  for (const auto& m : setup.members)
    options.members.push_back(m.name);
  return options;
}

absl::Status open_log(const world& world, opened_directory& to) {
  const std::string& directory = to.options.directory;
  auto opened = raft::log::open(*world.files, to.options, to.found);
  if (absl::IsResourceExhausted(opened.status()) && raft::release_reserve(*world.files, directory))
    opened = raft::log::open(*world.files, to.options, to.found = {});
  if (!opened.ok()) return opened.status();
  if (const auto sound = raft::check_recovered(to.found.recovered); !sound.ok()) {
    return raft::damaged(
        absl::StrCat(directory, " holds an entry that no member writes: ", sound.message(), "."));
  }
  for (const auto& note : to.found.notes)
    world.log(severity::warning, note);
  to.log = *std::move(opened);
  return absl::OkStatus();
}

absl::Status load_snapshot(const world& world, const replica_setup& setup, opened_directory& to) {
  const index_t index = to.found.recovered.start.id.index;
  if (index.is_none()) return absl::OkStatus();
  const std::string path = absl::StrCat(setup.directory, "/", raft::snapshot_name(index));
  auto loaded = load_state(*world.files, path, setup.registry);
  if (absl::IsDataLoss(loaded.status()))
    return raft::damaged(raft::cause_of_damage(loaded.status()));
  if (absl::IsUnavailable(loaded.status())) return raft::as_read_error(loaded.status());
  if (!loaded.ok()) return loaded.status();
  to.snapshot = *std::move(loaded);
  return absl::OkStatus();
}

// Any one of these reads may fail, so only a note that was understood counts.
bool may_note_admission(raft::file_system& files, const std::string& directory) {
  const member_notes notes{
      files, directory, member_notes::owner_of(files, directory, note::cluster)};
  const auto read = notes.read(note::cluster);
  if (absl::IsDataLoss(read.status()) && !raft::is_unreadable(read.status())) return false;
  if (const auto noted = cluster_note::parse(read.value_or(note_values{})))
    return noted->is_admitted;
  return !absl::IsNotFound(
      files.open(notes.path_of(note::cluster), raft::open_mode::existing).status());
}

// A read error may have hidden that the member was admitted under another UUID. A later start would
// then set aside the files, with all that the member has acknowledged until then.
absl::Status cancel_hidden_admission(
    const world& world, const replica_setup& setup, const opened_directory& opened) {
  if (!opened.known.last || !may_note_admission(*world.files, setup.directory))
    return absl::OkStatus();
  const std::string path = opened.notes.path_of(note::cluster);
  world.log(severity::warning, path + " could not be read, and is replaced. Check this disk.");
  const cluster_note own = cluster_note::of(*opened.known.last, opened.members, setup.cluster);
  if (opened.notes.write(note::cluster, own.values()).ok()) return absl::OkStatus();
  // A removal needs no room. The scrubber writes the note later.
  const absl::Status removed = world.files->remove(path);
  return removed.ok() ? world.files->sync_directory(setup.directory) : removed;
}

}  // namespace

absl::StatusOr<opened_directory> open_directory(const world& world, const replica_setup& setup) {
  opened_directory made;
  made.options = log_options_of(world, setup);
  const auto was_admitted = finish_admission(*world.files, made.options);
  if (!was_admitted.ok()) return was_admitted.status();
  made.was_admitted = *was_admitted;
  if (auto ok = check_start(world, setup); !ok.ok()) return ok;
  made.options.segment_bytes = segment_bytes_for(world, setup);
  if (auto ok = open_log(world, made); !ok.ok()) return ok;
  if (auto ok = load_snapshot(world, setup, made); !ok.ok()) return ok;
  made.known = configurations_in(made.found.recovered);
  if (auto ok = check_list_is_given(setup, made.found, made.known); !ok.ok()) return ok;
  if (const std::string differs = compare_lists(setup, made.known); !differs.empty())
    world.log(severity::warning, absl::StrCat(differs, "."));
  if (!made.known.last && setup.no_new_cluster && !setup.members.empty()) {
    world.log(
        severity::info,
        absl::StrCat(setup.name, " has no data, and waits for its cluster, or for atomix init."));
  }
  made.notes = {*world.files, setup.directory, made.found.uuid};
  auto members = members_to_begin_with(setup, made.found, made.known, made.notes, world.log);
  if (!members.ok()) return members.status();
  made.members = *std::move(members);
  if (auto ok = cancel_hidden_admission(world, setup, made); !ok.ok()) return ok;
  return made;
}

}  // namespace atomix::actors
