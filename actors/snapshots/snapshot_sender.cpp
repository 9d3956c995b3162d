// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/snapshot_sender.hpp"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <chrono>

namespace atomix::actors {
namespace {

constexpr std::size_t backups_max = 100;  // at once
// The most pending reads for one receiver: several times what members and clients ask for at once.
constexpr unsigned member_reads_max = 1024;
constexpr unsigned client_reads_max = 64;
// How many snapshots may be taken until the log is cut although a member still fetches an old one.
constexpr unsigned upload_age_max = 8;
// The same limit after the transfer has ended, while the member installs the file and catches up.
constexpr unsigned catch_up_age_max = 1;
// A file is closed after one to two such periods without a request.
constexpr std::chrono::seconds idle_file_time{30};
constexpr std::chrono::seconds pause_after_failure{1};

// Members and clients get different types of frames.
std::string part_frame(const snapshot_asker& asker, wire::SnapshotPart part) {
  std::string frame;
  if (asker.client.is_none()) {
    net::append_message_frame(frame, net::frame_type::snapshot_part, part);
    return frame;
  }
  wire::ResponseBatch batch;
  *batch.add_responses()->mutable_snapshot() = std::move(part);
  net::append_message_frame(frame, net::frame_type::responses, batch);
  return frame;
}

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
part_read fill_part(
    raft::file_system& files,
    transferred_file& from,
    std::size_t bytes,
    wire::SnapshotPart part,
    const snapshot_asker& asker) {
  part_read done{asker, {}, index_t{part.index()}};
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
  done.frame = part_frame(asker, std::move(part));
  return done;
}

}  // namespace

snapshot_sender::receiver snapshot_sender::receiver_of(const snapshot_asker& asker) {
  return {!asker.client.is_none(), asker.member};
}

bool snapshot_sender::is_newest_damaged() const {
  return !damaged_.is_none() && damaged_ == newest_.index;
}

// A late request opens the file of a complete transfer again, and nothing closes it for a minute.
bool snapshot_sender::is_sending_to_member() const {
  return std::ranges::any_of(uploads_, [](const auto& each) {
    const upload& up = each.second;
    return !each.first.is_client && up.has_begun && up.file != nullptr && !up.is_complete;
  });
}

void snapshot_sender::answer(part_wanted what) {
  if (what.bytes_max == 0)
    return refuse(what.by, "the request names no size of parts: use a client of 0.13.0 or later");
  if (!what.damaged.is_none()) on_damage_report(what);
  what.damaged = {};
  const receiver to = receiver_of(what.by);
  const auto begun = uploads_.find(to);
  const bool continues = begun != uploads_.end() && what.snapshot == begun->second.last.index;
  if (continues && begun->second.is_damaged) {
    wire::SnapshotPart none;
    none.set_error(absl::StrCat("its snapshot ", what.snapshot.value(), " is damaged or gone"));
    none.set_is_damaged(true);
    return port_.send(what.by, part_frame(what.by, none));
  }
  if (!continues) {
    const bool stays =
        begun != uploads_.end() && !to.is_client && is_still_good(begun->second, what);
    if (!stays && !begin_upload(what)) return;
    // A member may have asked for many parts of a snapshot that is gone.
    if (!what.snapshot.is_none()) what.without_data = true;
    what.offset = 0;
  }
  read(what, uploads_.at(to));
}

/// Returns false if the request is answered in another way.
// A member repeats its first request on a slow link. If each repetition got the newest snapshot,
// the member would never finish one while snapshots are frequent.
bool snapshot_sender::is_still_good(const upload& up, const part_wanted& what) {
  const bool keeps_log = up.age_at_rest <= catch_up_age_max;
  return keeps_log && up.file != nullptr && !up.is_complete && !up.is_damaged
         && up.last.index >= what.at_least;
}

bool snapshot_sender::begin_upload(const part_wanted& what) {
  const receiver to = receiver_of(what.by);
  const auto clients = std::distance(uploads_.lower_bound({true, node_id{}}), uploads_.end());
  if (to.is_client && static_cast<std::size_t>(clients) + waiting_.size() >= backups_max) {
    refuse(what.by, "too many clients save a snapshot: try again later");
    return false;
  }
  const bool is_usable = !newest_.index.is_none() && !is_checking_ && !is_newest_damaged()
                         && newest_.index >= what.at_least;
  const bool may_copy = !is_usable && to.is_client && !what.cuts_log;
  const auto copy = may_copy && copied_.index >= what.at_least ? copy_.lock() : nullptr;
  if (!is_usable && copy == nullptr) {
    await_snapshot(what);
    return false;
  }
  upload& up = uploads_[to];
  const raft::entry_id last = is_usable ? newest_ : copied_;
  if (up.last != last || up.copy != copy || up.is_complete || up.is_damaged) up = {};
  up.last = last;
  up.copy = copy;
  up.name =
      to.is_client ? absl::StrCat("client ", what.remote) : port_.name_of(to.id, "another member");
  up.connection = what.by.client;
  return true;
}

// Clients wait for the snapshot. Members are told to ask again.
void snapshot_sender::await_snapshot(const part_wanted& what) {
  const bool is_client = !what.by.client.is_none();
  if (!is_checking_ && (is_client || port_.now() >= take_again_at_))
    port_.take_snapshot(std::max(what.at_least, damaged_));
  if (is_client) return waiting_.push_back(what);
  wire::SnapshotPart later;
  later.set_is_coming(true);
  port_.send(what.by, part_frame(what.by, later));
}

void snapshot_sender::read(const part_wanted& what, upload& up) {
  const receiver to = receiver_of(what.by);
  if (reading_[to] >= (to.is_client ? client_reads_max : member_reads_max))
    return refuse(what.by, "too many parts were requested at once");
  ++reading_[to];
  if (up.file == nullptr) {
    // An open file stays readable when its name is gone.
    up.file = std::make_shared<transferred_file>();
    up.file->path = directory_.path_of(up.last.index);
    if (!to.is_client) watch_files();
  }
  up.is_idle = false;
  if (!what.without_data && !std::exchange(up.has_begun, true)) {
    sometimes(probe::snapshot_sent);
    port_.log(
        severity::info,
        absl::StrCat("sending snapshot ", up.last.index.value(), " to ", up.name, "."));
  }
  std::size_t bytes = std::min(part_bytes_, what.bytes_max);
  wire::SnapshotPart part;
  part.set_index(up.last.index.value());
  part.set_offset(what.offset);
  part.set_part_bytes(static_cast<std::uint32_t>(bytes));
  if (what.without_data) bytes = 0;
  // Answers without data go through the disk worker too: receivers rely on the order.
  port_.run(
      disk_lane::background,
      [disk = directory_.files, copy = up.copy, file = up.file, bytes, part, asker = what.by] {
        return fill_part(copy != nullptr ? *copy : *disk, *file, bytes, part, asker);
      });
}

void snapshot_sender::on_read(part_read& part) {
  const receiver to = receiver_of(part.asked_by);
  ATOMIX_CHECK(reading_.contains(to), "each read is counted until it ends");
  if (--reading_[to] == 0) reading_.erase(to);
  port_.send(part.asked_by, std::move(part.frame));
  const auto up = uploads_.find(to);
  if (up == uploads_.end() || up->second.last.index != part.snapshot) return;
  if (part.has_failed) {
    up->second.is_damaged = true;
    up->second.file.reset();
    check_file(part.snapshot, {});
  } else if (part.completed_bytes != 0) {
    complete(to, part.completed_bytes);
  }
}

void snapshot_sender::complete(const receiver& to, std::uint64_t bytes) {
  upload& up = uploads_.at(to);
  up.file.reset();
  if (std::exchange(up.is_complete, true)) return;
  port_.log(
      severity::info,
      absl::StrCat(
          "sent snapshot ", up.last.index.value(), " (", bytes, " bytes) to ", up.name, "."));
}

// The upload ends here, so a repeated report changes nothing.
void snapshot_sender::on_damage_report(const part_wanted& what) {
  const auto up = uploads_.find(receiver_of(what.by));
  if (up == uploads_.end() || up->second.last.index != what.damaged) return;
  if (!up->second.has_begun) return;
  if (!up->second.is_damaged) check_file(what.damaged, up->second.name);
  uploads_.erase(up);
}

void snapshot_sender::check_file(index_t snapshot, const std::string& reporter) {
  if (snapshot != newest_.index || is_checking_ || is_newest_damaged()) return;
  is_checking_ = true;
  port_.run(disk_lane::snapshots, [in = directory_, snapshot, reporter] {
    const auto facts = raft::check_snapshot(*in.files, in.path_of(snapshot));
    return snapshot_checked{snapshot, reporter, facts.status()};
  });
}

void snapshot_sender::on_checked(const snapshot_checked& done) {
  ATOMIX_CHECK(is_checking_, "one file is checked at a time");
  is_checking_ = false;
  const std::string what = absl::StrCat("snapshot ", done.snapshot.value());
  if (!done.result.ok()) {
    port_.log(
        severity::warning,
        absl::Substitute(
            "$0 cannot be sent: $1. A new snapshot replaces it. Check the disk of this member.",
            what,
            absl::StripSuffix(done.result.message(), ".")));
    replace(done.snapshot);
  } else if (!done.reporter.empty()) {
    port_.log(
        severity::warning,
        absl::Substitute(
            "$0 arrived damaged at $1, but the file here is intact. Check the disk and the memory "
            "of that machine.",
            what,
            done.reporter));
  }
  answer_waiting();
}

void snapshot_sender::replace(index_t snapshot) {
  for (auto& [to, up] : uploads_)
    up.is_damaged = up.is_damaged || up.last.index == snapshot;
  damaged_ = std::max(damaged_, snapshot);
  if (is_newest_damaged()) port_.take_snapshot(damaged_);
}

void snapshot_sender::on_snapshot(index_t placed, raft::entry_id newest) {
  ATOMIX_CHECK(newest.index >= newest_.index, "the newest snapshot never gets older");
  newest_ = newest;
  if (placed >= damaged_) damaged_ = {};
  if (is_newest_damaged()) port_.take_snapshot(damaged_);
  answer_waiting();
}

void snapshot_sender::on_piece_written() {
  wire::SnapshotPart later;
  later.set_is_coming(true);
  for (part_wanted& what : std::exchange(waiting_, {})) {
    if (what.without_data && !what.cuts_log) {
      port_.send(what.by, part_frame(what.by, later));
    } else {
      waiting_.push_back(std::move(what));
    }
  }
}

void snapshot_sender::on_failure(const std::string& why) {
  take_again_at_ = port_.now() + pause_after_failure;
  for (const part_wanted& what : std::exchange(waiting_, {}))
    refuse(what.by, why);
}

bool snapshot_sender::wants_copy() const {
  const auto is_sending_copy = [](const auto& each) {
    return each.second.copy != nullptr && !each.second.is_complete;
  };
  return !std::ranges::all_of(waiting_, &part_wanted::cuts_log)
         && std::ranges::none_of(uploads_, is_sending_copy);
}

void snapshot_sender::on_copy(
    raft::entry_id last, const std::shared_ptr<raft::file_system>& files) {
  std::erase_if(uploads_, [](const auto& each) {
    return each.second.copy != nullptr && each.second.is_complete;
  });
  copied_ = last;
  copy_ = files;
  answer_waiting();
}

void snapshot_sender::answer_waiting() {
  for (part_wanted& what : std::exchange(waiting_, {}))
    answer(std::move(what));
}

void snapshot_sender::refuse(const snapshot_asker& asker, const std::string& why) {
  wire::SnapshotPart none;
  none.set_error(why);
  port_.send(asker, part_frame(asker, none));
}

std::optional<index_t> snapshot_sender::forget_client(net::connection_id connection) {
  std::erase_if(uploads_, [&](const auto& each) { return each.second.connection == connection; });
  const auto waited = std::erase_if(
      waiting_, [&](const part_wanted& what) { return what.by.client == connection; });
  return waited > 0 && waiting_.empty() ? std::optional{damaged_} : std::nullopt;
}

void snapshot_sender::watch_files() {
  if (!std::exchange(is_watching_, true)) port_.set_idle_timer(idle_file_time);
}

// Members do not say when they give up. A client's file is closed with its connection.
void snapshot_sender::close_idle_files() {
  is_watching_ = false;
  for (auto& [to, up] : uploads_) {
    if (to.is_client) continue;
    if (std::exchange(up.is_idle, true)) up.file.reset();
    if (up.file != nullptr) watch_files();
  }
}

void snapshot_sender::release_finished_transfers() {
  for (auto& [to, up] : uploads_)
    up.age_at_rest = catch_up_age_max;
}

raft::entry_id snapshot_sender::cut_point(raft::entry_id wanted) {
  for (auto& [to, up] : uploads_) {
    if (to.is_client) continue;
    ++up.age;
    const bool is_running = up.has_begun && up.file != nullptr && !up.is_complete && !up.is_damaged;
    up.age_at_rest = is_running ? 0 : up.age_at_rest + 1;
    const bool needs_log =
        up.age_at_rest <= catch_up_age_max || planted(bug::finished_transfer_keeps_log);
    if (needs_log && up.last.index < wanted.index) wanted = up.last;
  }
  std::erase_if(uploads_, [](const auto& each) { return each.second.age >= upload_age_max; });
  return wanted;
}

}  // namespace atomix::actors
