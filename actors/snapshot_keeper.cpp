// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshot_keeper.hpp"

#include "raft/base/planted.hpp"
#include "raft/base/probe.hpp"
#include "raft/storage/snapshot_file.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

// How many snapshots may be taken until the log is cut although a member still fetches an old one.
constexpr unsigned delivery_age_max = 8;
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
      s.others.applier,
      snapshot_plan{s.bytes_covered + between, std::max<std::uint64_t>(between / 8, 1)});
}

/// Clients wait for a leader: another member is to take a snapshot for it. False: nobody does.
bool ask_others(snapshots_self self, const snapshot_due& due) {
  auto& s = self->state;
  if (!due.leads || s.members.empty()) return false;
  const bool is_under_way = s.coming && (s.coming->has_moved || s.coming->is_storing);
  s.times_in_vain = is_under_way ? 0 : s.times_in_vain + 1;
  if (s.times_in_vain > attempts_max) return false;
  if (!is_under_way) ++s.asked;
  const std::uint64_t had = std::min(s.parts.newest.index.value(), due.applied.value());
  const index_t at_least{had + (due.applied.value() - had) / 2 + 1};
  fetch_snapshot(self, s.members[s.asked % s.members.size()], at_least, false);
  return true;
}

void on_due(snapshots_self self, const snapshot_due& due) {
  auto& s = self->state;
  // Whoever asked for a later entry may wait for ever; this snapshot cannot.
  if (s.awaits_state) return self->send(s.others.applier, encode_state{});
  if (s.is_taking) return;
  s.bytes_due = due.bytes_applied;
  if (!ask_others(self, due)) take_snapshot(self, index_t{});
}

void complain_of_type(snapshots_self self, const std::string& type) {
  auto& s = self->state;
  if (!s.silent_types.insert(type).second || !s.outside.log) return;
  s.outside.log(
      severity::warning,
      absl::StrCat(
          "no snapshots are taken, and the log keeps growing: resources of type '",
          type,
          "' do not describe their state. Add a member function state() to their machine (see "
          "resources/state.hpp)."));
}

void write_on(snapshots_self self, const std::shared_ptr<snapshot_writing>& what) {
  const auto done = std::make_shared<snapshot_written>();
  done->what = what;
  self->state.outside.disk->run(
      disk_lane::snapshots,
      [done] { done->is_complete = done->what->go_on(); },
      [done, me = snapshots_actor{self}] { caf::anon_send(me, std::move(*done)); });
}

void write(snapshots_self self, saved_state& state) {
  auto& s = self->state;
  // A repeated request may be answered twice. Two writers would share one file.
  if (!std::exchange(s.awaits_state, false)) return;
  if (!state.silent_type.empty()) {
    s.is_taking = false;
    answer_waiting(
        self,
        absl::StrCat("resources of type '", state.silent_type, "' do not describe their state"));
    return complain_of_type(self, state.silent_type);
  }
  const bool durable = s.parts.durable && !planted(bug::log_cut_too_early);
  write_on(
      self,
      std::make_shared<snapshot_writing>(
          *s.outside.files, s.parts.directory, std::move(state), durable));
}

void on_written(snapshots_self self, const snapshot_written& done) {
  auto& s = self->state;
  if (done.is_complete.ok() && !*done.is_complete) return write_on(self, done.what);
  s.is_taking = false;
  if (!done.is_complete.ok()) return complain(self, done.is_complete.status());
  sometimes(probe::snapshot_taken);
  take_in(self, done.what->last(), done.what->bytes(), nullptr);
}

/// What nobody will start from any more.
void remove_older(raft::file_system& files, const std::string& directory, index_t than) {
  const auto names = files.list(directory);
  if (!names.ok()) return;
  // One that stays is removed when this member starts.
  for (const index_t index : raft::snapshots_among(*names))
    if (index < than) (void)files.remove(absl::StrCat(directory, "/", raft::snapshot_name(index)));
}

/// Up to where the log may go. Who fetches a snapshot needs what comes behind it.
raft::entry_id may_go(snapshot_keeper_state& s) {
  raft::entry_id last = s.parts.older;
  for (auto& [to, delivery] : s.going) {
    ++delivery.age;
    if (delivery.last.index < last.index) last = delivery.last;
  }
  std::erase_if(s.going, [](const auto& each) { return each.second.age >= delivery_age_max; });
  return last;
}

}  // namespace

void take_snapshot(snapshots_self self, index_t at_least) {
  self->state.is_taking = self->state.awaits_state = true;
  self->send(self->state.others.applier, encode_state{at_least});
}

void complain(snapshots_self self, const absl::Status& why) {
  const auto& s = self->state;
  answer_waiting(self, std::string(why.message()));
  sometimes(probe::snapshot_not_written);
  if (!s.outside.log) return;
  s.outside.log(
      severity::warning,
      absl::StrCat(
          "a snapshot could not be written: ",
          std::string(why.message()),
          ". The log is kept; it is tried again once that has grown."));
}

void take_in(
    snapshots_self self,
    raft::entry_id last,
    std::uint64_t bytes,
    std::shared_ptr<raft::snapshot_reader> state) {
  auto& s = self->state;
  if (last.index > s.parts.newest.index) {
    s.parts.older = std::exchange(s.parts.newest, last);
    s.parts.newest_bytes = bytes;
    s.bytes_covered = s.bytes_due;
    s.times_in_vain = 0;
    plan(self);
  }
  s.outside.disk->run(
      disk_lane::snapshots,
      [files = s.outside.files, directory = s.parts.directory, than = s.parts.older.index] {
        remove_older(*files, directory, than);
      },
      [] {});
  self->send(s.others.node, snapshot_ready{s.parts.newest, may_go(s), std::move(state)});
  answer_waiting(self, {});
}

snapshots_actor::behavior_type snapshot_keeper(
    snapshots_self self, const world& outside, const snapshot_keeper_parts& parts) {
  self->state.outside = outside;
  self->state.parts = parts;
  return {
      [=](colleagues& others) {
        self->state.others = std::move(others);
        plan(self);
      },
      [=](const roster& known) {
        auto& s = self->state;
        s.parts.self = known.mine.id;
        s.members.clear();
        for (const known_member& m : known.members)
          if (!m.id.is_none() && m.id != s.parts.self) s.members.push_back(m.id);
      },
      [=](const snapshot_due& due) { on_due(self, due); },
      [=](const state_encoded& in) { write(self, *in.state); },
      [=](const snapshot_written& done) { on_written(self, done); },
      [=](const snapshot_wanted& w) { fetch_snapshot(self, w.from, index_t{}, true); },
      [=](const snapshot_said& in) { hear_of_snapshots(self, in); },
      [=](const part_wanted& what) { send_part(self, what); },
      [=](part_read& part) {
        const auto& others = self->state.others;
        const auto& [member, client] = part.asked_by;
        if (client.is_none()) {
          self->send(others.peers, snapshot_frames{member, std::move(part.frame)});
        } else {
          self->send(others.gateway, client_frame{client, std::move(part.frame)});
        }
      },
      [=](const part_stored& done) { note_stored(self, done); },
      [=](snapshot_fetched& done) { note_fetched(self, done); },
      [=](const view_request&) {
        const auto& s = self->state;
        const auto& p = s.parts;
        const bool fetches = s.coming && !s.coming->index.is_none();
        return snapshot_view{p.newest, p.newest_bytes, p.log->bytes(), s.is_taking || fetches};
      },
  };
}

}  // namespace atomix::actors
