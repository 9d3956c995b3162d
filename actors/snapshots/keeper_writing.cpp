// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/keeper_writing.hpp"

#include "actors/base/on_disk.hpp"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/storage/files/memory_file_system.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>
#include <absl/strings/substitute.h>

#include <new>
#include <utility>

namespace atomix::actors {
namespace {

using stage = snapshot_keeper_state::stage;

void on_unsavable(snapshots_self self, const std::string& type) {
  auto& s = self->state;
  s.is_unsavable = true;
  s.space.on_snapshot(false, self->clock().now());
  s.sender->on_failure(absl::StrCat("resources of type '", type, "' do not describe their state"));
  if (!s.unsavable_types.insert(type).second) return;
  s.world.log(
      severity::warning,
      absl::Substitute(
          "no snapshots are taken, and the log keeps growing: resources of type '$0' do not "
          "describe their state. Add a member function state() to their machine (see "
          "resources/state/state.hpp).",
          type));
}

absl::StatusOr<bool> write_to_memory(snapshot_writing& file) {
  try {
    return file.write_next();
  } catch (const std::bad_alloc&) {
    return absl::ResourceExhaustedError("neither the disk nor the memory has room for it");
  }
}

void write_next(snapshots_self self) {
  on_disk(
      *self->state.world.disk,
      disk_lane::snapshots,
      snapshots_actor{self},
      [file = self->state.draft.file, copy = self->state.draft.copy] {
        return snapshot_written{file, copy ? write_to_memory(*file) : file->write_next()};
      });
}

void on_write_failed(snapshots_self self) {
  auto& s = self->state;
  const snapshot_draft ended = std::exchange(s.draft, {});
  const absl::Status& why = ended.failure;
  const bool was_on_disk = ended.copy == nullptr;
  if (!planted(bug::failed_snapshot_is_last)) s.taking = stage::idle;
  s.space.on_snapshot(false, self->clock().now());
  const std::string cause{absl::StripSuffix(why.message(), ".")};
  if (was_on_disk && absl::IsResourceExhausted(why)) s.unfit_bytes = ended.bytes;
  s.avoids_disk = was_on_disk && s.sender->wants_copy();
  if (s.avoids_disk) {
    request_snapshot(self, index_t{});
  } else {
    s.sender->on_failure(absl::StrCat("a snapshot could not be written: ", cause));
  }
  sometimes(probe::snapshot_not_written);
  s.world.log(
      severity::warning,
      absl::Substitute(
          "a snapshot could not be written: $0. The log is kept; it is tried again once that has "
          "grown.",
          cause));
}

void ask_for_portion(snapshots_self self) {
  self->state.taking = stage::continuing;
  self->send(self->state.actors.applier, portion_taken{});
}

void discard_draft(snapshot_keeper_state& s) {
  const snapshot_draft old = std::exchange(s.draft, {});
  if (old.file == nullptr) return;
  s.world.disk->run(
      disk_lane::snapshots, [file = old.file, copy = old.copy] { file->discard(); }, [] {});
}

// Only the whole size tells whether a backup must come from memory. A snapshot is seldom larger
// than the last one and the log together.
bool needs_whole_size(const snapshot_keeper_state& s) {
  const std::uint64_t expected = s.parts.newest_bytes + s.parts.log->bytes();
  return !s.avoids_disk && s.sender->wants_copy() && s.free_bytes.value_or(expected) < expected;
}

void begin_file(snapshots_self self) {
  auto& s = self->state;
  snapshot_draft& draft = s.draft;
  const bool lacks_room = s.free_bytes.value_or(draft.bytes) < draft.bytes;
  if ((std::exchange(s.avoids_disk, false) || lacks_room) && s.sender->wants_copy()) {
    draft.copy = raft::memory_file_system();
    if (lacks_room) s.unfit_bytes = draft.bytes;
  }
  const bool durable = s.parts.durable && !planted(bug::log_cut_too_early);
  raft::file_system& files = draft.copy ? *draft.copy : *s.world.files;
  draft.held->start.cluster_name = s.parts.cluster_name;
  draft.file = std::make_shared<snapshot_writing>(
      files, s.parts.directory, *std::exchange(draft.held, std::nullopt), durable);
}

}  // namespace

void take_portion(snapshots_self self, encoded_snapshot& portion) {
  auto& s = self->state;
  const bool is_last = portion.is_last;
  // A repeated request may be answered twice. Two writers would share one file.
  if (s.taking != stage::encoding && s.taking != stage::continuing) {
    if (!is_last) self->send(s.actors.applier, portion_taken{false});
    return;
  }
  // The applier begins again if its state is replaced, or if it meets a type that it cannot save.
  if (portion.is_first) discard_draft(s);
  s.taking = portion.unsavable_type.empty() ? stage::writing : stage::idle;
  if (s.taking == stage::idle) return on_unsavable(self, portion.unsavable_type);
  snapshot_draft& draft = s.draft;
  draft.bytes += portion.bytes();
  if (!draft.failure.ok()) return is_last ? on_write_failed(self) : ask_for_portion(self);
  if (draft.file != nullptr) {
    draft.file->add(std::move(portion));
    return write_next(self);
  }
  if (draft.held) {
    draft.held->append(std::move(portion));
  } else {
    draft.held = std::move(portion);
  }
  if (!is_last && needs_whole_size(s)) return ask_for_portion(self);
  begin_file(self);
  write_next(self);
}

bool continue_writing(snapshots_self self, const snapshot_written& done) {
  auto& s = self->state;
  s.draft.failure = done.is_complete.status();
  if (done.is_complete.ok() && !*done.is_complete) s.sender->on_piece_written();
  if (!done.is_complete.ok() && done.what->has_last_portion()) {
    on_write_failed(self);
    return false;
  }
  if (!done.is_complete.ok() || done.what->needs_portion()) {
    ask_for_portion(self);
    return false;
  }
  if (!*done.is_complete) {
    write_next(self);
    return false;
  }
  const std::shared_ptr<raft::file_system> copy = std::exchange(s.draft, {}).copy;
  s.taking = stage::idle;
  s.space.on_snapshot(copy == nullptr, self->clock().now());
  if (copy == nullptr) return true;
  s.world.log(
      severity::info,
      absl::Substitute(
          "the disk does not take snapshot $0, so the backup is sent from memory.",
          done.what->last().index.value()));
  s.sender->on_copy(done.what->last(), copy);
  return false;
}

}  // namespace atomix::actors
