// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/snapshot_fetcher.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/snapshots/snapshot_keeper.hpp"

#include "raft/base/fault_point.hpp"
#include "raft/base/probe.hpp"
#include "raft/storage/snapshot_file.hpp"
#include "raft/storage/text_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace atomix::actors {
namespace {

constexpr std::uint64_t sync_distance = 1U << 20U;
// Heartbeats and appends wait behind a part on the same connection.
constexpr std::uint32_t fetched_part_bytes = 64U << 10U;
// Older programs answer each repetition of the first request with data.
constexpr std::chrono::milliseconds first_answer_time{400};
// The pause after a failed transfer grows by this much with each failure in a row.
constexpr std::chrono::milliseconds failure_pause{250};
constexpr unsigned failure_pauses_max = 8;

absl::Status write_to_draft(
    raft::file_system& files,
    transferred_file& to,
    std::uint64_t offset,
    std::string_view data,
    bool durable) {
  if (offset == 0) {
    if (auto s = files.remove(to.path); !s.ok() && !absl::IsNotFound(s)) return s;
    auto opened = files.open(to.path, raft::open_mode::create);
    if (!opened.ok()) return opened.status();
    to.data = *std::move(opened);
  }
  if (auto s = to.data->write(offset, data); !s.ok()) return s;
  to.unsynced += data.size();
  // What waits for the disk meanwhile does not wait for long.
  if (to.unsynced < sync_distance || !durable) return absl::OkStatus();
  to.unsynced = 0;
  return to.data->sync();
}

/// From a draft to a snapshot; returns its size.
absl::StatusOr<std::uint64_t> place_fetched(
    raft::file_system& files,
    const snapshot_keeper_parts& parts,
    transferred_file& from,
    snapshot_use use,
    snapshot_fetched& done) {
  if (auto s = parts.durable ? from.data->sync() : absl::OkStatus(); !s.ok()) return s;
  from.data.reset();
  const auto facts = raft::check_snapshot(files, from.path);
  if (!facts.ok()) return facts.status();
  fault_point("snapshot.before_rename_fetched");
  done.last = facts->start.id;
  const std::string path = absl::StrCat(parts.directory, "/", raft::snapshot_name(done.last.index));
  if (auto s = raft::put_in_place(files, parts.directory, from.path, path, parts.durable); !s.ok())
    return s;
  if (use == snapshot_use::keep) return facts->bytes;
  auto reader = raft::snapshot_reader::open(files, path);
  if (!reader.ok()) return reader.status();
  done.state = *std::move(reader);
  return facts->bytes;
}

// A newcomer knows no names yet, and only the leader tells it to fetch.
std::string sender_name(snapshots_self self, node_id sender) {
  return self->state.names.contains(sender) ? member_name(self, sender) : "the leader";
}

}  // namespace

void snapshot_fetcher::fetch(node_id from, index_t at_least, snapshot_use use) {
  const bool is_same = now_ && now_->from == from && now_->use >= use;
  if (is_same || (now_ && now_->is_storing)) {
    if (!std::exchange(now_->has_moved, false) && !now_->is_storing) look_for_losses();
    return;
  }
  if (self_->clock().now() < retry_at_) return;
  abandon();
  now_ = transfer{};
  now_->from = from;
  now_->at_least = at_least;
  now_->use = use;
  ask_which();
}

wire::SnapshotRequest snapshot_fetcher::request_for(std::uint64_t offset) const {
  wire::SnapshotRequest request;
  request.set_index(now_->index.value());
  request.set_offset(offset);
  request.set_at_least(now_->at_least.value());
  request.set_bytes_max(fetched_part_bytes);
  return request;
}

void snapshot_fetcher::ask_which() {
  wire::SnapshotRequest request = request_for(0);
  request.set_index(0);
  request.set_without_data(true);
  if (damaged_from_ == now_->from) request.set_damaged(damaged_.value());
  now_->ask_again_at = self_->clock().now() + first_answer_time;
  self_->send(self_->state.actors.peers, snapshot_frames{now_->from, request_frame(request)});
}

void snapshot_fetcher::look_for_losses() {
  if (!now_->window) {
    if (self_->clock().now() >= now_->ask_again_at) ask_which();
  } else if (const auto probe = now_->window->next_probe()) {
    self_->send(
        self_->state.actors.peers, snapshot_frames{now_->from, request_frame(request_for(*probe))});
  }
}

void snapshot_fetcher::receive(node_id from, wire::SnapshotPart& part) {
  if (!now_ || now_->from != from || now_->is_complete) return;
  if (damaged_from_ == from && !now_->window) damaged_from_ = {};
  if (part.is_coming()) {
    now_->has_moved = true;
    now_->ask_again_at = {};
    return;
  }
  if (part.index() == 0) {
    log_snapshot_event(
        self_,
        severity::warning,
        absl::StrCat(
            sender_name(self_, from),
            " cannot send a snapshot: ",
            escaped(std::string(absl::StripSuffix(part.error(), ".")), sentence_bytes_max),
            ". It is asked again."));
    return abandon();
  }
  const bool is_known = now_->window && part.index() == now_->index.value();
  if (is_known) return add(part);
  if (part.offset() != 0) return;
  // The leader's reminder may have crossed the end of the last transfer.
  if (part.index() == installed_.value()) return abandon();
  begin(part);
  if (now_) add(part);
}

void snapshot_fetcher::begin(const wire::SnapshotPart& first) {
  auto& t = *now_;
  t.index = index_t{first.index()};
  const std::uint64_t part_bytes = first.data().empty() ? first.part_bytes() : first.data().size();
  if (first.size() == 0 || part_bytes == 0) return fail(absl::DataLossError("the file is empty"));
  t.number = ++transfers_;
  t.window.emplace(first.size(), part_bytes);
  t.file = std::make_shared<transferred_file>();
  t.file->path = absl::StrCat(self_->state.parts.directory, "/fetched.snapshot.new");
  t.is_storing = false;
  t.has_moved = true;
}

void snapshot_fetcher::add(wire::SnapshotPart& part) {
  snapshot_window& window = *now_->window;
  const bool fits = part.data().empty() || window.fits(part.offset(), part.data().size());
  // The sender has another file of the same index by now, or runs another version.
  if (part.size() != window.file_bytes() || !fits) return abandon();
  if (part.offset() > part.size()) {
    window.note_probe_answered(part.offset());
  } else if (!part.data().empty()) {
    const auto now = self_->clock().now();
    if (window.add(part.offset(), std::move(*part.mutable_data()), now)) now_->has_moved = true;
  }
  go_on();
}

void snapshot_fetcher::go_on() {
  snapshot_window& window = *now_->window;
  std::string frames;
  for (const std::uint64_t offset : window.next_requests(self_->clock().now()))
    frames += request_frame(request_for(offset));
  if (!frames.empty())
    self_->send(self_->state.actors.peers, snapshot_frames{now_->from, std::move(frames)});
  if (now_->is_storing) return;
  if (window.stored_bytes() == window.file_bytes()) return finish();
  if (std::string bytes = window.take(); !bytes.empty()) store(std::move(bytes));
}

void snapshot_fetcher::store(std::string bytes) {
  const auto& s = self_->state;
  now_->is_storing = true;
  const auto done = std::make_shared<part_stored>();
  done->transfer = now_->number;
  s.world.disk->run(
      disk_lane::snapshots,
      [done,
       files = s.world.files,
       file = now_->file,
       offset = now_->window->stored_bytes(),
       bytes = std::move(bytes),
       durable = s.parts.durable] {
        done->result = write_to_draft(*files, *file, offset, bytes, durable);
      },
      [done, me = snapshots_actor{self_}] { caf::anon_send(me, std::move(*done)); });
}

void snapshot_fetcher::note_stored(const part_stored& done) {
  if (!now_ || now_->number != done.transfer) return;
  if (!done.result.ok()) return fail(done.result);
  now_->is_storing = false;
  now_->has_moved = true;
  now_->window->note_stored();
  go_on();
}

void snapshot_fetcher::finish() {
  const auto& s = self_->state;
  now_->is_storing = now_->is_complete = true;
  const auto done = std::make_shared<snapshot_fetched>();
  s.world.disk->run(
      disk_lane::snapshots,
      [done, files = s.world.files, parts = s.parts, file = now_->file, use = now_->use] {
        done->bytes = place_fetched(*files, parts, *file, use, *done);
      },
      [done, me = snapshots_actor{self_}] { caf::anon_send(me, std::move(*done)); });
}

// Nothing ends or replaces a complete transfer before this.
void snapshot_fetcher::note_fetched(snapshot_fetched& done) {
  if (!done.bytes.ok()) return fail(done.bytes.status());
  sometimes(probe::snapshot_fetched);
  log_snapshot_event(
      self_,
      severity::info,
      absl::StrCat(
          "received snapshot ",
          done.last.index.value(),
          " (",
          *done.bytes,
          " bytes) from ",
          sender_name(self_, now_->from),
          "."));
  if (now_->use == snapshot_use::install) installed_ = done.last.index;
  failures_ = 0;
  now_.reset();
  take_in(self_, done.last, *done.bytes, std::move(done.state));
}

void snapshot_fetcher::fail(const absl::Status& why) {
  const std::string sender = sender_name(self_, now_->from);
  const std::string what = absl::StrCat("snapshot ", now_->index.value(), " from ", sender);
  const std::string cause{absl::StripSuffix(why.message(), ".")};
  std::string sentence;
  if (absl::IsDataLoss(why)) {
    sentence = absl::StrCat(
        what, " arrived damaged (", cause, "). The sender is asked to check its file.");
    damaged_from_ = now_->from;
    damaged_ = now_->index;
    ask_which();  // carries the report, as the next attempt does
  } else {
    sometimes(probe::snapshot_not_written);
    sentence = absl::StrCat(what, " could not be written: ", cause, ". It is fetched again.");
  }
  log_snapshot_event(self_, severity::warning, sentence);
  retry_at_ = self_->clock().now() + failure_pause * std::min(failures_++, failure_pauses_max);
  abandon();
}

// On a full disk the log needs the room of the draft.
void snapshot_fetcher::abandon() {
  if (now_ && now_->file) {
    self_->state.world.disk->run(
        disk_lane::snapshots,
        [files = self_->state.world.files, draft = now_->file] {
          draft->data.reset();
          files->remove(draft->path).IgnoreError();
        },
        [] {});
  }
  now_.reset();
}

}  // namespace atomix::actors
