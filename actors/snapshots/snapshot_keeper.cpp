// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/snapshot_keeper.hpp"

#include "raft/base/planted.hpp"
#include "raft/base/probe.hpp"
#include "raft/storage/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

// How often a leader asks others for a snapshot before it takes one itself: once for each reminder.
constexpr unsigned attempts_max = 8;

/// By how much the log grows until the next one: members take them at different times.
std::uint64_t distance(const snapshot_keeper_state& s) {
  const std::uint64_t bytes = std::max(s.parts.log_bytes, s.parts.newest_bytes);
  return bytes + bytes / 8 * (s.parts.self.value() % 4);
}

void plan(snapshots_self self) {
  const auto& s = self->state;
  const std::uint64_t between = std::max<std::uint64_t>(distance(s), 1);
  self->send(
      s.actors.applier,
      snapshot_plan{s.bytes_covered + between, std::max<std::uint64_t>(between / 8, 1)});
}

/// Clients wait for a leader: another member is to take a snapshot for it. False: nobody does.
bool ask_others(snapshots_self self, const snapshot_due& due) {
  auto& s = self->state;
  if (!due.leads || s.members.empty()) return false;
  const bool is_under_way = s.fetcher->is_moving();
  s.times_in_vain = is_under_way ? 0 : s.times_in_vain + 1;
  if (s.times_in_vain > attempts_max) return false;
  if (!is_under_way) ++s.asked;
  const std::uint64_t had = std::min(s.parts.newest.index.value(), due.applied.value());
  const index_t at_least{had + (due.applied.value() - had) / 2 + 1};
  s.fetcher->fetch(s.members[s.asked % s.members.size()], at_least, snapshot_use::keep);
  return true;
}

void on_due(snapshots_self self, const snapshot_due& due) {
  auto& s = self->state;
  // Whoever asked for a later entry may wait for ever; this snapshot cannot.
  if (s.awaits_state) return self->send(s.actors.applier, encode_state{});
  if (s.is_taking) return;
  s.bytes_due = due.bytes_applied;
  if (!ask_others(self, due)) take_snapshot(self, index_t{});
}

void complain_of_type(snapshots_self self, const std::string& type) {
  auto& s = self->state;
  if (!s.silent_types.insert(type).second) return;
  s.world.log(
      severity::warning,
      absl::StrCat(
          "no snapshots are taken, and the log keeps growing: resources of type '",
          type,
          "' do not describe their state. Add a member function state() to their machine (see "
          "resources/state/state.hpp)."));
}

void write_on(snapshots_self self, const std::shared_ptr<snapshot_writing>& what) {
  const auto done = std::make_shared<snapshot_written>();
  done->what = what;
  self->state.world.disk->run(
      disk_lane::snapshots,
      [done] { done->is_complete = done->what->go_on(); },
      [done, me = snapshots_actor{self}] { caf::anon_send(me, std::move(*done)); });
}

void write(snapshots_self self, encoded_snapshot& state) {
  auto& s = self->state;
  // A repeated request may be answered twice. Two writers would share one file.
  if (!std::exchange(s.awaits_state, false)) return;
  if (!state.silent_type.empty()) {
    s.is_taking = false;
    s.sender->note_failure(
        absl::StrCat("resources of type '", state.silent_type, "' do not describe their state"));
    return complain_of_type(self, state.silent_type);
  }
  const bool durable = s.parts.durable && !planted(bug::log_cut_too_early);
  write_on(
      self,
      std::make_shared<snapshot_writing>(
          *s.world.files, s.parts.directory, std::move(state), durable));
}

void complain_of_disk(snapshots_self self, const absl::Status& why) {
  const std::string cause{absl::StripSuffix(why.message(), ".")};
  self->state.sender->note_failure(absl::StrCat("a snapshot could not be written: ", cause));
  sometimes(probe::snapshot_not_written);
  log_snapshot_event(
      self,
      severity::warning,
      absl::StrCat(
          "a snapshot could not be written: ",
          cause,
          ". The log is kept; it is tried again once that has grown."));
}

void on_written(snapshots_self self, const snapshot_written& done) {
  auto& s = self->state;
  if (done.is_complete.ok() && !*done.is_complete) return write_on(self, done.what);
  s.is_taking = false;
  if (!done.is_complete.ok()) return complain_of_disk(self, done.is_complete.status());
  sometimes(probe::snapshot_taken);
  log_snapshot_event(
      self,
      severity::info,
      absl::StrCat(
          "took snapshot ", done.what->last().index.value(), " (", done.what->bytes(), " bytes)."));
  take_in(self, done.what->last(), done.what->bytes(), nullptr);
}

/// Removes the snapshots that no start will use: those before `older`, and a damaged one.
void remove_unneeded(
    raft::file_system& files, const std::string& directory, index_t older, index_t damaged) {
  const auto names = files.list(directory);
  if (!names.ok()) return;
  // One that stays is removed when this member starts.
  for (const index_t index : raft::snapshots_among(*names)) {
    if (index < older || index == damaged)
      (void)files.remove(absl::StrCat(directory, "/", raft::snapshot_name(index)));
  }
}

void note_members(snapshot_keeper_state& s, const roster& known) {
  s.parts.self = known.mine.id;
  s.members.clear();
  s.names.clear();
  for (const known_member& m : known.members) {
    if (m.id.is_none() || m.id == s.parts.self) continue;
    s.members.push_back(m.id);
    s.names[m.id] = m.name;
  }
}

void hear_of_snapshots(snapshot_keeper_state& s, const snapshot_said& in) {
  const auto bytes = in.said.payload.view();
  const auto size = static_cast<int>(bytes.size());
  if (in.said.type == net::frame_type::snapshot_request) {
    wire::SnapshotRequest request;
    if (request.ParseFromArray(bytes.data(), size))
      s.sender->answer(wanted_by({in.from, {}}, request));
  } else if (wire::SnapshotPart part; part.ParseFromArray(bytes.data(), size)) {
    s.fetcher->receive(in.from, part);
  }
}

snapshot_view view_of_snapshots(const snapshot_keeper_state& s) {
  const auto& p = s.parts;
  return {p.newest, p.newest_bytes, p.log->bytes(), s.is_taking || s.fetcher->is_receiving()};
}

}  // namespace

void take_snapshot(snapshots_self self, index_t at_least) {
  auto& s = self->state;
  // An entry that may never come must not hold up a snapshot that needs less.
  const bool needs_less = s.awaits_state && at_least < s.awaited;
  if (s.is_taking && !needs_less) return;
  s.is_taking = s.awaits_state = true;
  s.awaited = at_least;
  self->send(s.actors.applier, encode_state{at_least});
}

void log_snapshot_event(snapshots_self self, severity level, const std::string& sentence) {
  self->state.world.log(level, sentence);
}

std::string member_name(snapshots_self self, node_id member) {
  const auto known = self->state.names.find(member);
  return known == self->state.names.end() ? "another member" : known->second;
}

void take_in(
    snapshots_self self,
    raft::entry_id last,
    std::uint64_t bytes,
    std::shared_ptr<raft::snapshot_reader> state) {
  auto& s = self->state;
  index_t damaged;
  if (last.index > s.parts.newest.index) {
    // A damaged snapshot cannot be the fallback of the new one.
    if (s.sender->is_newest_damaged()) {
      damaged = s.parts.newest.index;
    } else {
      s.parts.older = s.parts.newest;
    }
    s.parts.newest = last;
    s.bytes_covered = s.bytes_due;
    s.times_in_vain = 0;
    s.parts.newest_bytes = bytes;
    plan(self);
  } else if (last.index == s.parts.newest.index) {
    s.parts.newest_bytes = bytes;
  }
  s.world.disk->run(
      disk_lane::snapshots,
      [files = s.world.files, directory = s.parts.directory, older = s.parts.older, damaged] {
        remove_unneeded(*files, directory, older.index, damaged);
      },
      [] {});
  const raft::entry_id log_begins = s.sender->limit_cut(s.parts.older);
  self->send(s.actors.node, snapshot_ready{s.parts.newest, log_begins, std::move(state)});
  s.sender->note_snapshot(last.index);
}

snapshots_actor::behavior_type snapshot_keeper(
    snapshots_self self, const world& world, const snapshot_keeper_parts& parts) {
  self->state.world = world;
  self->state.parts = parts;
  self->state.fetcher.emplace(self);
  self->state.sender.emplace(self);
  return {
      [=](replica_refs& actors) {
        self->state.actors = std::move(actors);
        plan(self);
      },
      [=](const roster& known) { note_members(self->state, known); },
      [=](const snapshot_due& due) { on_due(self, due); },
      [=](const state_encoded& in) { write(self, *in.state); },
      [=](const snapshot_written& done) { on_written(self, done); },
      [=](const snapshot_wanted& w) {
        self->state.fetcher->fetch(w.from, index_t{}, snapshot_use::install);
      },
      [=](const snapshot_said& in) { hear_of_snapshots(self->state, in); },
      [=](part_wanted& what) { self->state.sender->answer(std::move(what)); },
      [=](part_read& part) { self->state.sender->note_read(part); },
      [=](const part_stored& done) { self->state.fetcher->note_stored(done); },
      [=](snapshot_fetched& done) { self->state.fetcher->note_fetched(done); },
      [=](const asker_gone& gone) { self->state.sender->forget_client(gone.connection); },
      [=](const snapshot_checked& done) { self->state.sender->note_checked(done); },
      [=](const deliveries_due&) { self->state.sender->close_idle_files(); },
      [=](const view_request&) { return view_of_snapshots(self->state); },
  };
}

}  // namespace atomix::actors
