// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/snapshot_keeper.hpp"

#include "actors/base/on_disk.hpp"
#include "actors/base/parse.hpp"
#include "actors/snapshots/keeper_repair.hpp"
#include "actors/snapshots/keeper_space.hpp"
#include "actors/snapshots/keeper_writing.hpp"
#include "actors/state/first_snapshot.hpp"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

using stage = snapshot_keeper_state::stage;

// How often a leader asks others for a snapshot before it takes one itself: once for each reminder.
constexpr unsigned attempts_max = 8;

class keeper_port final : public transfer_port {
 public:
  explicit keeper_port(snapshots_self self) : self_(self) {}

  [[nodiscard]] time_point now() const override { return self_->clock().now(); }
  [[nodiscard]] std::string name_of(node_id member, const char* if_unknown) const override {
    const auto& others = self_->state.others;
    const auto found = std::ranges::find(others, member, &known_member::id);
    return found == others.end() ? if_unknown : found->name;
  }
  void log(severity level, const std::string& sentence) override {
    self_->state.world.log(level, sentence);
  }
  void send(const snapshot_asker& to, std::string frames) override {
    const replica_refs& actors = self_->state.actors;
    if (to.client.is_none())
      return self_->send(actors.peers, peer_frames{to.member, std::move(frames)});
    self_->send(actors.gateway, client_frame{to.client, std::move(frames)});
  }
  void run(disk_lane lane, std::function<disk_result()> work) override {
    const auto result = std::make_shared<disk_result>();
    const auto deliver = [me = snapshots_actor{self_}]<class Message>(Message& done) {
      if constexpr (!std::is_same_v<Message, std::monostate>) caf::anon_send(me, std::move(done));
    };
    self_->state.world.disk->run(
        lane,
        [result, work = std::move(work)] { *result = work(); },
        [result, deliver] { std::visit(deliver, *result); });
  }
  void take_snapshot(index_t at_least) override { request_snapshot(self_, at_least); }
  void set_idle_timer(std::chrono::seconds delay) override {
    self_->delayed_send(snapshots_actor{self_}, delay, deliveries_due{});
  }
  void set_stall_timer(std::chrono::seconds delay) override {
    self_->delayed_send(snapshots_actor{self_}, delay, download_due{});
  }

 private:
  snapshots_self self_;
};

void plan_next(snapshots_self self) {
  const auto& s = self->state;
  const std::uint64_t bytes = std::max({s.parts.log_bytes, s.parts.newest_bytes, std::uint64_t{1}});
  // Members take their snapshots at different times.
  const std::uint64_t between = bytes + bytes / 8 * (s.parts.self.value() % 4);
  self->send(
      s.actors.applier,
      snapshot_plan{s.bytes_covered + between, std::max<std::uint64_t>(between / 8, 1)});
}

/// Removes the snapshots that no start will use: all before `newest` except `older`. A snapshot
/// between the two is damaged, or was fetched while this member took a newer one.
absl::Status remove_unneeded(
    raft::file_system& files, const std::string& directory, index_t older, index_t newest) {
  if (planted(bug::old_snapshots_stay)) return absl::OkStatus();
  const auto names = files.list(directory);
  if (!names.ok()) return names.status();
  // A file that cannot be removed now is tried again after the next snapshot, and at a start.
  absl::Status removed;
  for (const index_t index : raft::snapshots_among(*names)) {
    if (index >= newest || index == older) continue;
    const auto s = files.remove(absl::StrCat(directory, "/", raft::snapshot_name(index)));
    if (!absl::IsNotFound(s)) removed.Update(s);
  }
  return removed;
}

/// Takes note of a snapshot that is in place and durable. `state` reads it, if this member is to
/// continue from it.
void adopt(
    snapshots_self self,
    raft::entry_id last,
    std::uint64_t bytes,
    std::shared_ptr<raft::snapshot_reader> state) {
  auto& s = self->state;
  if (last.index > s.parts.newest.index) {
    // A damaged snapshot cannot be the fallback of the new one.
    if (!s.sender->is_newest_damaged()) s.parts.older = s.parts.newest;
    s.parts.newest = last;
    // A fetched snapshot may lag far behind the last reminder. Then the next one is due sooner.
    const std::uint64_t lag_max = 2 * std::max(s.parts.log_bytes, bytes);
    s.bytes_covered = std::min(s.bytes_due, s.bytes_in_newest + lag_max);
    s.applied.forget_upto(last.index);
    s.failed_attempts = 0;
    s.parts.newest_bytes = bytes;
    plan_next(self);
  } else if (last.index == s.parts.newest.index) {
    s.parts.newest_bytes = bytes;
  } else if (state != nullptr && last.index > s.parts.older.index) {
    s.parts.older = last;  // the log restarts there, so an earlier one is no fallback
  }
  s.unfit_bytes = 0;
  const bool is_wanted = s.trim_wanted && *s.trim_wanted <= last.index;
  const bool trims = (s.space.is_disk_short() || is_wanted) && last == s.parts.newest;
  if (trims) s.trim_wanted.reset();
  remove_old_files(self, trims ? s.parts.newest : s.parts.older, std::move(state));
  s.sender->on_snapshot(last.index, s.parts.newest);
}

/// A leader asks another member for the snapshot. Returns false if it has to take one itself.
bool ask_others(snapshots_self self, const snapshot_due& due) {
  auto& s = self->state;
  if (!due.leads || s.others.empty() || s.states_differ) return false;
  // A leader that still applies its backlog may have fetched a later snapshot already.
  if (due.applied <= s.parts.newest.index && !s.sender->is_newest_damaged()) {
    s.bytes_covered = due.bytes_applied;
    plan_next(self);
    return true;
  }
  const bool is_under_way = s.fetcher->makes_progress();
  s.failed_attempts = is_under_way ? 0 : s.failed_attempts + 1;
  const bool gives_up = s.failed_attempts > attempts_max;
  // Under load, these calls may come faster than the parts of a transfer. To begin anew each time
  // would never end.
  if (!is_under_way && (gives_up || !s.fetcher->is_receiving())) ++s.asked;
  if (gives_up) return false;
  const std::uint64_t had = std::min(s.parts.newest.index.value(), due.applied.value());
  const index_t at_least{had + (due.applied.value() - had) / 2 + 1};
  s.fetcher->fetch(s.others[s.asked % s.others.size()].id, at_least, snapshot_use::keep);
  return true;
}

void on_due(snapshots_self self, const snapshot_due& due) {
  auto& s = self->state;
  // The applier may wait for an entry that never comes. This snapshot must not wait.
  if (s.taking == stage::encoding) return self->send(s.actors.applier, encode_state{});
  if (s.taking != stage::idle) return;
  s.bytes_due = due.bytes_applied;
  s.applied.note(due.applied, due.bytes_applied, 1);
  if (!ask_others(self, due)) request_snapshot(self, index_t{});
}

void on_written(snapshots_self self, const snapshot_written& done) {
  auto& s = self->state;
  if (!continue_writing(self, done)) return;
  sometimes(probe::snapshot_taken);
  self->state.world.log(
      severity::info,
      absl::StrCat(
          "took snapshot ", done.what->last().index.value(), " (", done.what->bytes(), " bytes)."));
  s.newest_own = done.what->last().index;
  s.is_unsavable = false;
  if (s.newest_own >= s.parts.newest.index) s.bytes_in_newest = done.what->bytes_applied();
  adopt(self, done.what->last(), done.what->bytes(), nullptr);
}

// The newest snapshot may be that of the faulty member. It must reach neither the next start of
// this member nor another one.
void distrust_copy(snapshot_keeper_state& s) {
  if (s.states_differ && s.newest_own < s.parts.newest.index)
    s.sender->replace(s.parts.newest.index);
}

void on_fetched(snapshots_self self, snapshot_fetched& done) {
  if (!self->state.fetcher->on_fetched(done)) return;
  // Its own file is overwritten.
  if (done.last.index == self->state.newest_own) self->state.newest_own = {};
  const bool is_installed = done.state != nullptr;
  auto& covered = self->state.bytes_in_newest;
  const std::uint64_t at_least =
      is_installed ? self->state.bytes_measured : self->state.applied.covered_by(done.last.index);
  covered = std::max(covered, at_least);
  adopt(self, done.last, *done.bytes, std::move(done.state));
  if (!is_installed) distrust_copy(self->state);
}

void begin_first_snapshot(snapshots_self self, const raft::configuration& members) {
  const auto& s = self->state;
  // The leader's snapshot may have come sooner.
  if (!s.parts.newest.index.is_none()) return;
  on_disk(
      *s.world.disk,
      disk_lane::snapshots,
      snapshots_actor{self},
      [files = s.world.files,
       log = s.parts.log,
       directory = s.parts.directory,
       members,
       durable = s.parts.durable] {
        // A volume with data may have been mounted at this path since the start.
        if (const auto own = log->repair_identity(); !own.ok())
          return first_snapshot_written{own.status()};
        return first_snapshot_written{write_empty_snapshot(*files, directory, members, durable)};
      });
}

void on_first_snapshot(snapshots_self self, const first_snapshot_written& done) {
  auto& s = self->state;
  if (!s.parts.newest.index.is_none()) return;
  if (!done.state.ok()) return self->send(s.actors.node, log_failed{done.state.status()});
  const std::shared_ptr<raft::snapshot_reader>& state = *done.state;
  adopt(self, state->start().id, state->bytes(), state);
}

void on_compared(snapshot_keeper_state& s, const states_compared& now) {
  s.states_differ = now.differ;
  distrust_copy(s);
}

void update_members(snapshot_keeper_state& s, const roster& now) {
  s.parts.self = now.mine.id;
  s.snapshots_are_on = now.features.contains(feature_snapshots);
  s.others = now.members;
  std::erase_if(s.others, [&](const auto& m) {
    return m.id.is_none() || m.id == s.parts.self || m.kind == member_kind::reserve;
  });
}

void on_roster(snapshots_self self, const roster& now) {
  update_members(self->state, now);
  if (std::exchange(self->state.quota_bytes, now.quota_bytes) != now.quota_bytes)
    measure_space(self);
}

void on_frame(snapshot_keeper_state& s, const snapshot_said& in) {
  if (in.said.type == net::frame_type::snapshot_request) {
    if (const auto request = parse<wire::SnapshotRequest>(in.said))
      s.sender->answer(wanted_by({in.from, {}}, *request));
  } else if (auto part = parse<wire::SnapshotPart>(in.said)) {
    s.fetcher->receive(in.from, *part);
  }
}

void on_client_request(snapshots_self self, part_wanted what) {
  auto& s = self->state;
  const bool has_it = s.parts.newest.index >= what.at_least && !s.parts.newest.index.is_none();
  if (what.cuts_log) s.sender->release_finished_transfers();
  if (what.cuts_log && has_it && !s.sender->is_newest_damaged()) {
    remove_old_files(self, s.parts.newest, nullptr);
  } else if (what.cuts_log) {
    s.trim_wanted = what.at_least;
  }
  s.sender->answer(std::move(what));
}

void forget_client(snapshots_self self, net::connection_id connection) {
  // The applier may wait for an entry that only this client wanted.
  const auto at_least = self->state.sender->forget_client(connection);
  if (at_least && self->state.taking == stage::encoding) request_snapshot(self, *at_least);
}

void on_checked(snapshots_self self, const snapshot_checked& done) {
  if (!done.result.ok() && done.snapshot == self->state.parts.newest.index)
    on_damaged_snapshot(self, done.snapshot, done.result);
  self->state.sender->on_checked(done);
}

snapshot_view view_of_snapshots(snapshots_self self) {
  const auto& s = self->state;
  const bool is_busy = s.taking != stage::idle || s.fetcher->is_receiving();
  return {
      s.parts.newest,
      s.parts.newest_bytes,
      s.parts.log->bytes(),
      is_busy,
      s.is_disk_full || s.parts.log->lacks_room(),
      s.free_bytes,
      s.free_bytes.value_or(s.unfit_bytes) < s.unfit_bytes ? s.unfit_bytes : 0,
      s.parts.damage->status(self->clock().now())};
}

}  // namespace

void request_snapshot(snapshots_self self, index_t at_least) {
  auto& s = self->state;
  // An entry that may never come must not hold up a snapshot that needs less.
  const bool needs_less = s.taking == stage::encoding && at_least < s.awaited;
  if (s.taking != stage::idle && !needs_less) return;
  sometimes(probe::snapshot_begun);
  s.taking = stage::encoding;
  s.awaited = at_least;
  adjust_reserve(s);
  self->send(s.actors.applier, encode_state{at_least});
}

void remove_old_files(
    snapshots_self self, raft::entry_id older, std::shared_ptr<raft::snapshot_reader> state) {
  auto& s = self->state;
  s.parts.older = older;
  if (older == s.parts.newest) s.trimmed_to = older.index;
  const auto result = std::make_shared<absl::Status>();
  s.world.disk->run(
      disk_lane::snapshots,
      [files = s.world.files,
       directory = s.parts.directory,
       older,
       newest = s.parts.newest,
       result] { *result = remove_unneeded(*files, directory, older.index, newest.index); },
      [self, life = std::weak_ptr{s.life}, result] {
        if (result->ok() || life.expired()) return;
        self->state.world.log(
            severity::warning, absl::StrCat("old snapshots stay on the disk: ", result->message()));
      });
  raft::entry_id log_begins =
      s.sender->cut_point(planted(bug::log_cut_to_newest_snapshot) ? s.parts.newest : older);
  // A member that is away may have the right state. It needs entries, not this member's snapshot.
  if (s.states_differ && older != s.parts.newest && state == nullptr) log_begins = {};
  self->send(s.actors.node, snapshot_ready{s.parts.newest, log_begins, std::move(state)});
}

snapshots_actor::behavior_type snapshot_keeper(
    snapshots_self self, const world& world, const snapshot_keeper_parts& parts) {
  self->state.world = world;
  self->state.parts = parts;
  self->state.port = std::make_unique<keeper_port>(self);
  const snapshot_directory directory{world.files, parts.directory, parts.durable};
  self->state.fetcher.emplace(*self->state.port, directory);
  self->state.sender.emplace(*self->state.port, directory, parts.part_bytes, parts.newest);
  return {
      [=](replica_refs& actors) {
        self->state.actors = std::move(actors);
        plan_next(self);
        measure_space(self);
        plan_scrub(self);
      },
      [=](const roster& now) { on_roster(self, now); },
      [=](const snapshot_due& due) { on_due(self, due); },
      [=](const state_encoded& in) { take_portion(self, *in.state); },
      [=](const snapshot_written& done) { on_written(self, done); },
      [=](const snapshot_wanted& w) {
        self->state.fetcher->fetch(w.from, index_t{}, snapshot_use::install);
      },
      [=](const first_snapshot_wanted& w) { begin_first_snapshot(self, w.members); },
      [=](const first_snapshot_written& done) { on_first_snapshot(self, done); },
      [=](const snapshot_said& in) { on_frame(self->state, in); },
      [=](part_wanted& what) { on_client_request(self, std::move(what)); },
      [=](const space_due& due) {
        if (due.after_looks == self->state.looks) measure_space(self);
      },
      [=](const space_measured& disk) { on_space(self, disk); },
      [=](part_read& part) { self->state.sender->on_read(part); },
      [=](const part_stored& done) { self->state.fetcher->on_stored(done); },
      [=](snapshot_fetched& done) { on_fetched(self, done); },
      [=](const asker_gone& gone) { forget_client(self, gone.connection); },
      [=](const snapshot_checked& done) { on_checked(self, done); },
      [=](const scrub_due&) { continue_scrub(self); },
      [=](const scrub_step& step) { on_scrubbed(self, step); },
      [=](const damage_found& in) { on_unsendable_entry(self, in.why); },
      [=](const repair_due&) { continue_repair(self); },
      [=](const segment_left& left) { on_segment_left(self, left); },
      [=](const deliveries_due&) { self->state.sender->close_idle_files(); },
      [=](const download_due&) { self->state.fetcher->abandon_if_stalled(); },
      [=](const states_compared& now) { on_compared(self->state, now); },
      [=](const view_request&) { return view_of_snapshots(self); },
  };
}

}  // namespace atomix::actors
