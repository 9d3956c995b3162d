// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/snapshot_sender.hpp"

#include "actors/snapshots/snapshot_keeper.hpp"

#include "raft/base/planted.hpp"
#include "raft/storage/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>

#include <algorithm>
#include <chrono>

namespace atomix::actors {
namespace {

// For members of older versions, which ask for one part at a time and name no size.
constexpr std::size_t member_part_bytes_max = 256U << 10U;
constexpr std::size_t backups_max = 100;  // at once
// Of one receiver: several times what members and clients ask for at once.
constexpr unsigned member_reads_max = 1024;
constexpr unsigned client_reads_max = 64;
// How many snapshots may be taken until the log is cut although a member still fetches an old one.
constexpr unsigned delivery_age_max = 8;
// A file is closed after one to two such periods without a request.
constexpr std::chrono::seconds idle_file_time{30};
constexpr std::chrono::seconds pause_after_failure{1};

absl::StatusOr<std::string> read_from_snapshot(
    raft::file_system& files, transferred_file& from, std::uint64_t offset, std::size_t bytes) {
  if (from.data == nullptr) {
    auto opened = files.open(from.path, raft::open_mode::existing);
    if (!opened.ok()) return opened.status();
    auto size = (*opened)->size();
    if (!size.ok()) return size.status();
    from.size = *size;
    from.data = *std::move(opened);
  }
  const std::size_t expected = std::min(bytes, from.size - std::min(offset, from.size));
  absl::StatusOr<std::string> data{std::string{}};
  if (expected > 0) data = from.data->read(offset, expected);
  if (data.ok() && (data->size() < expected || from.size == 0))
    return absl::DataLossError(absl::StrCat(from.path, " is cut off"));
  return data;
}

/// Adds the data, or an error, to `part`.
void fill_part(
    raft::file_system& files,
    transferred_file& from,
    std::size_t bytes,
    wire::SnapshotPart part,
    part_read& done) {
  auto data = read_from_snapshot(files, from, part.offset(), bytes);
  done.has_failed = !data.ok();
  if (data.ok()) {
    if (!data->empty() && part.offset() + data->size() == from.size)
      done.completed_bytes = from.size;
    part.set_size(from.size);
    part.set_data(*std::move(data));
  } else {
    part.Clear();
    part.set_error(std::string(data.status().message()));
    part.set_is_damaged(true);
  }
  done.frame = part_frame(done.asked_by, std::move(part));
}

}  // namespace

snapshot_sender::receiver snapshot_sender::receiver_of(const snapshot_asker& asker) {
  return {!asker.client.is_none(), asker.member};
}

bool snapshot_sender::is_newest_damaged() const {
  return !damaged_.is_none() && damaged_ == self_->state.parts.newest.index;
}

void snapshot_sender::answer(part_wanted what) {
  if (!what.damaged.is_none()) note_report(what);
  what.damaged = {};
  const receiver to = receiver_of(what.by);
  const auto begun = going_.find(to);
  const bool goes_on = begun != going_.end() && what.snapshot == begun->second.last.index;
  if (goes_on && begun->second.is_damaged) {
    wire::SnapshotPart none;
    none.set_error(absl::StrCat("its snapshot ", what.snapshot.value(), " is damaged or gone"));
    none.set_is_damaged(true);
    return transmit(what.by, part_frame(what.by, none));
  }
  if (!goes_on) {
    if (!begin_delivery(what)) return;
    // A member may have asked for many parts of a snapshot that is gone.
    if (!what.snapshot.is_none() && what.bytes_max != 0) what.without_data = true;
    what.offset = 0;
  }
  read(what, going_.at(to));
}

/// False: the request is answered in another way.
bool snapshot_sender::begin_delivery(const part_wanted& what) {
  const receiver to = receiver_of(what.by);
  const auto clients = std::distance(going_.lower_bound({true, node_id{}}), going_.end());
  if (to.first && static_cast<std::size_t>(clients) + waiting_.size() >= backups_max) {
    refuse(what.by, "too many clients save a snapshot: try again later");
    return false;
  }
  const raft::entry_id newest = self_->state.parts.newest;
  const bool is_usable = !newest.index.is_none() && !is_checking_ && !is_newest_damaged();
  if (!is_usable || newest.index < what.at_least) {
    promise_one(what);
    return false;
  }
  delivery& going = going_[to];
  if (going.last != newest || going.is_complete || going.is_damaged) going = {};
  going.last = newest;
  going.name = to.first ? absl::StrCat("client ", what.remote) : member_name(self_, to.second);
  going.can_report = what.bytes_max != 0;
  if (going.can_report) going.connection = what.by.client;
  return true;
}

// Clients wait for it; members ask again.
void snapshot_sender::promise_one(const part_wanted& what) {
  const bool is_client = !what.by.client.is_none();
  if (!is_checking_ && (is_client || self_->clock().now() >= take_again_at_))
    take_snapshot(self_, std::max(what.at_least, damaged_));
  if (is_client) return waiting_.push_back(what);
  wire::SnapshotPart later;
  later.set_is_coming(true);
  transmit(what.by, part_frame(what.by, later));
}

void snapshot_sender::read(const part_wanted& what, delivery& going) {
  const auto& s = self_->state;
  const receiver to = receiver_of(what.by);
  if (reading_[to] >= (to.first ? client_reads_max : member_reads_max))
    return refuse(what.by, "too many parts were requested at once");
  ++reading_[to];
  if (going.file == nullptr) {
    // An open file stays readable when its name is gone.
    going.file = std::make_shared<transferred_file>();
    going.file->path = absl::StrCat(s.parts.directory, "/", raft::snapshot_name(going.last.index));
    watch_files();
  }
  going.is_idle = false;
  if (!what.without_data && !std::exchange(going.has_begun, true)) {
    log_snapshot_event(
        self_,
        severity::info,
        absl::StrCat("sending snapshot ", going.last.index.value(), " to ", going.name, "."));
  }
  std::size_t bytes = s.parts.part_bytes;
  if (!to.first) bytes = std::min(bytes, member_part_bytes_max);
  if (what.bytes_max != 0) bytes = std::min(bytes, what.bytes_max);
  wire::SnapshotPart part;
  part.set_index(going.last.index.value());
  part.set_offset(what.offset);
  part.set_part_bytes(static_cast<std::uint32_t>(bytes));
  if (what.without_data) bytes = 0;
  const auto done = std::make_shared<part_read>();
  done->asked_by = what.by;
  done->snapshot = going.last.index;
  // Answers without data take this way too: receivers rely on the order.
  s.world.disk->run(
      disk_lane::background,
      [done, files = s.world.files, file = going.file, bytes, part] {
        fill_part(*files, *file, bytes, part, *done);
      },
      [done, me = snapshots_actor{self_}] { caf::anon_send(me, std::move(*done)); });
}

void snapshot_sender::note_read(part_read& part) {
  const receiver to = receiver_of(part.asked_by);
  if (--reading_[to] == 0) reading_.erase(to);
  transmit(part.asked_by, std::move(part.frame));
  const auto going = going_.find(to);
  if (going == going_.end() || going->second.last.index != part.snapshot) return;
  if (part.has_failed) {
    going->second.is_damaged = true;
    going->second.file.reset();
    check_file(part.snapshot, {});
  } else if (part.completed_bytes != 0) {
    note_complete(to, part.completed_bytes);
  }
}

void snapshot_sender::note_complete(const receiver& to, std::uint64_t bytes) {
  delivery& going = going_.at(to);
  going.file.reset();
  if (std::exchange(going.is_complete, true)) return;
  log_snapshot_event(
      self_,
      severity::info,
      absl::StrCat(
          "sent snapshot ", going.last.index.value(), " (", bytes, " bytes) to ", going.name, "."));
  if (going.can_report) return;
  check_file(going.last.index, {});
  if (to.first) going_.erase(to);
}

// The delivery ends here, so a repeated report changes nothing.
void snapshot_sender::note_report(const part_wanted& what) {
  const auto going = going_.find(receiver_of(what.by));
  if (going == going_.end() || going->second.last.index != what.damaged) return;
  if (!going->second.has_begun) return;
  if (!going->second.is_damaged) check_file(what.damaged, going->second.name);
  going_.erase(going);
}

void snapshot_sender::check_file(index_t snapshot, const std::string& reporter) {
  const auto& s = self_->state;
  if (planted(bug::damaged_snapshot_resent)) return;
  if (snapshot != s.parts.newest.index || is_checking_ || is_newest_damaged()) return;
  is_checking_ = true;
  const auto done = std::make_shared<snapshot_checked>();
  done->snapshot = snapshot;
  done->reporter = reporter;
  s.world.disk->run(
      disk_lane::snapshots,
      [done,
       files = s.world.files,
       path = absl::StrCat(s.parts.directory, "/", raft::snapshot_name(snapshot))] {
        done->result = raft::check_snapshot(*files, path).status();
      },
      [done, me = snapshots_actor{self_}] { caf::anon_send(me, std::move(*done)); });
}

void snapshot_sender::note_checked(const snapshot_checked& done) {
  is_checking_ = false;
  const std::string what = absl::StrCat("snapshot ", done.snapshot.value());
  if (!done.result.ok()) {
    log_snapshot_event(
        self_,
        severity::warning,
        absl::StrCat(
            what,
            " cannot be sent: ",
            absl::StripSuffix(done.result.message(), "."),
            ". A new snapshot replaces it. Check the disk of this member."));
    for (auto& [to, going] : going_)
      going.is_damaged = going.is_damaged || going.last.index == done.snapshot;
    damaged_ = done.snapshot;
    if (is_newest_damaged()) take_snapshot(self_, damaged_);
  } else if (!done.reporter.empty()) {
    log_snapshot_event(
        self_,
        severity::warning,
        absl::StrCat(
            what,
            " arrived damaged at ",
            done.reporter,
            ", but the file here is intact. Check the disk and the memory of that machine."));
  }
  answer_waiting();
}

void snapshot_sender::note_snapshot(index_t index) {
  if (index >= damaged_) damaged_ = {};
  if (is_newest_damaged()) take_snapshot(self_, damaged_);
  answer_waiting();
}

void snapshot_sender::note_failure(const std::string& why) {
  take_again_at_ = self_->clock().now() + pause_after_failure;
  for (const part_wanted& what : std::exchange(waiting_, {}))
    refuse(what.by, why);
}

void snapshot_sender::answer_waiting() {
  for (part_wanted& what : std::exchange(waiting_, {}))
    answer(std::move(what));
}

void snapshot_sender::refuse(const snapshot_asker& asker, const std::string& why) {
  wire::SnapshotPart none;
  none.set_error(why);
  transmit(asker, part_frame(asker, none));
}

void snapshot_sender::transmit(const snapshot_asker& asker, std::string frame) {
  const auto& actors = self_->state.actors;
  if (asker.client.is_none()) {
    self_->send(actors.peers, snapshot_frames{asker.member, std::move(frame)});
  } else {
    self_->send(actors.gateway, client_frame{asker.client, std::move(frame)});
  }
}

void snapshot_sender::forget_client(net::connection_id connection) {
  std::erase_if(going_, [&](const auto& each) { return each.second.connection == connection; });
  const auto waited = std::erase_if(
      waiting_, [&](const part_wanted& what) { return what.by.client == connection; });
  // The applier may wait for an entry that only this client wanted.
  if (waited > 0 && waiting_.empty() && self_->state.awaits_state) take_snapshot(self_, damaged_);
}

void snapshot_sender::watch_files() {
  if (std::exchange(is_watching_, true)) return;
  self_->delayed_send(snapshots_actor{self_}, idle_file_time, deliveries_due{});
}

// Members and older clients do not say when they give up.
void snapshot_sender::close_idle_files() {
  is_watching_ = false;
  std::erase_if(going_, [](const auto& each) { return each.first.first && each.second.is_idle; });
  for (auto& [to, going] : going_) {
    if (!going.connection.is_none()) continue;
    if (std::exchange(going.is_idle, true)) going.file.reset();
    if (going.file != nullptr || to.first) watch_files();
  }
}

raft::entry_id snapshot_sender::limit_cut(raft::entry_id wanted) {
  for (auto& [to, going] : going_) {
    if (to.first) continue;
    ++going.age;
    if (going.last.index < wanted.index) wanted = going.last;
  }
  std::erase_if(going_, [](const auto& each) { return each.second.age >= delivery_age_max; });
  return wanted;
}

}  // namespace atomix::actors
