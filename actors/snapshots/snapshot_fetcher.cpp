// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/snapshot_fetcher.hpp"

#include "actors/base/escaped_text.hpp"

#include "instrumentation/fault_point.hpp"
#include "instrumentation/limit.hpp"
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"
#include "raft/storage/files/text_file.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace atomix::actors {
namespace {

constexpr std::uint64_t sync_distance = 1U << 20U;
// Heartbeats and appends wait behind a part on the same connection.
constexpr std::uint32_t fetched_part_bytes = 64U << 10U;
// The first request is repeated if it has no answer after this time.
constexpr std::chrono::milliseconds first_answer_time{400};
// The pause after a failed transfer grows by this much with each failure in a row.
constexpr std::chrono::milliseconds failure_pause{250};
constexpr unsigned failure_pauses_max = 8;
constexpr std::chrono::seconds stall_time{30};
constexpr std::chrono::seconds stall_check_interval{3};

std::string request_frame(const wire::SnapshotRequest& request) {
  std::string frame;
  net::append_message_frame(frame, net::frame_type::snapshot_request, request);
  return frame;
}

absl::Status write_to_draft(
    const snapshot_directory& in,
    transferred_file& to,
    std::uint64_t offset,
    std::string_view data) {
  if (offset == 0) {
    if (auto s = in.files->remove(to.path); !s.ok() && !absl::IsNotFound(s)) return s;
    auto opened = in.files->open(to.path, raft::open_mode::create);
    if (!opened.ok()) return opened.status();
    to.data = *std::move(opened);
  }
  if (auto s = to.data->write(offset, data); !s.ok()) return s;
  to.unsynced += data.size();
  // Frequent syncs are short, so they do not hold up the log.
  if (to.unsynced < step_limit(sync_distance) || !in.durable) return absl::OkStatus();
  to.unsynced = 0;
  return to.data->sync();
}

/// Checks the fetched file and renames it. Returns its size.
absl::StatusOr<std::uint64_t> place_fetched(
    const snapshot_directory& in,
    transferred_file& from,
    snapshot_use use,
    snapshot_fetched& done) {
  raft::file_system& files = *in.files;
  if (auto s = in.durable ? from.data->sync() : absl::OkStatus(); !s.ok()) return s;
  from.data.reset();
  const auto facts = raft::check_snapshot(files, from.path);
  if (!facts.ok()) return facts.status();
  fault_point("snapshot.before_rename_fetched");
  done.last = facts->start.id;
  const std::string path = in.path_of(done.last.index);
  if (auto s = raft::put_in_place(files, in.path, from.path, path, in.durable); !s.ok()) return s;
  if (use == snapshot_use::keep) return facts->bytes;
  auto reader = raft::snapshot_reader::open(files, path);
  if (!reader.ok()) return reader.status();
  done.state = *std::move(reader);
  return facts->bytes;
}

}  // namespace

// A new member knows no names yet, and only the leader tells it to fetch.
std::string snapshot_fetcher::sender_name() const {
  return port_.name_of(download_->from, "the leader");
}

void snapshot_fetcher::send(std::string frames) {
  port_.send({download_->from, {}}, std::move(frames));
}

void snapshot_fetcher::fetch(node_id from, index_t at_least, snapshot_use use) {
  const bool is_same = download_ && download_->from == from && download_->use >= use;
  if (is_same || (download_ && download_->is_storing)) {
    download_->active_at = port_.now();
    // The sender does not say when a snapshot that was coming is there.
    const bool is_idle = !std::exchange(download_->has_progress, false) || !download_->window;
    if (is_idle && !download_->is_storing) look_for_losses();
    return;
  }
  if (port_.now() < retry_at_) return;
  abandon();
  download_ = download{};
  download_->from = from;
  download_->at_least = at_least;
  download_->use = use;
  ask_for_newest();
}

wire::SnapshotRequest snapshot_fetcher::request_for(std::uint64_t offset) const {
  wire::SnapshotRequest request;
  request.set_index(download_->index.value());
  request.set_offset(offset);
  request.set_at_least(download_->at_least.value());
  request.set_bytes_max(fetched_part_bytes);
  return request;
}

void snapshot_fetcher::ask_for_newest() {
  wire::SnapshotRequest request = request_for(0);
  request.set_index(0);
  request.set_without_data(true);
  if (damaged_from_ == download_->from) request.set_damaged(damaged_.value());
  download_->ask_again_at = port_.now() + first_answer_time;
  send(request_frame(request));
}

void snapshot_fetcher::look_for_losses() {
  if (!download_->window) {
    if (planted(bug::snapshot_request_not_repeated) && download_->ask_again_at != time_point{})
      return;
    if (port_.now() >= download_->ask_again_at) ask_for_newest();
  } else if (const auto probe = download_->window->next_probe()) {
    send(request_frame(request_for(*probe)));
  }
}

void snapshot_fetcher::receive(node_id from, wire::SnapshotPart& part) {
  if (!download_ || download_->from != from || download_->is_complete) return;
  if (damaged_from_ == from && !download_->window) damaged_from_ = {};
  if (part.is_coming()) {
    // That is progress only once, because the sender may never finish it.
    download_->has_progress = !std::exchange(download_->was_coming, true);
    download_->ask_again_at = {};
    return;
  }
  if (part.index() == 0) {
    port_.log(
        severity::warning,
        absl::Substitute(
            "$0 cannot send a snapshot: $1. It is asked again.",
            sender_name(),
            escaped(std::string(absl::StripSuffix(part.error(), ".")), sentence_bytes_max)));
    return abandon();
  }
  const bool is_known = download_->window && part.index() == download_->index.value();
  if (is_known) return add(part);
  if (part.offset() != 0) return;
  // The leader's reminder may have crossed the end of the last transfer.
  if (part.index() == installed_.value()) return abandon();
  begin(part);
  if (download_) add(part);
}

void snapshot_fetcher::begin(const wire::SnapshotPart& first) {
  auto& t = *download_;
  t.index = index_t{first.index()};
  const std::uint64_t part_bytes = first.part_bytes();
  if (first.size() == 0 || part_bytes == 0) return fail(absl::DataLossError("the file is empty"));
  t.number = ++downloads_;
  t.window.emplace(first.size(), part_bytes);
  t.file = std::make_shared<transferred_file>();
  t.file->path = absl::StrCat(directory_.path, "/fetched.snapshot.new");
  t.is_storing = false;
  t.has_progress = true;
  t.active_at = port_.now();
  watch();
}

void snapshot_fetcher::watch() {
  if (!std::exchange(is_watching_, true)) port_.set_stall_timer(stall_check_interval);
}

void snapshot_fetcher::abandon_if_stalled() {
  is_watching_ = false;
  if (!is_receiving()) return;
  if (download_->is_storing || port_.now() < download_->active_at + stall_time) return watch();
  port_.log(
      severity::info,
      absl::Substitute(
          "gave up snapshot $0 from $1: the transfer has stalled.",
          download_->index.value(),
          sender_name()));
  abandon();
}

void snapshot_fetcher::add(wire::SnapshotPart& part) {
  snapshot_window& window = *download_->window;
  const bool fits = part.data().empty() || window.fits(part.offset(), part.data().size());
  // The sender has another file of the same index by now, or runs another version.
  if (part.size() != window.file_bytes() || !fits) return abandon();
  if (part.offset() > part.size()) {
    window.note_probe_answered(part.offset());
  } else if (!part.data().empty()) {
    const auto now = port_.now();
    if (window.add(part.offset(), std::move(*part.mutable_data()), now))
      download_->has_progress = true;
  }
  proceed();
}

void snapshot_fetcher::proceed() {
  snapshot_window& window = *download_->window;
  std::string frames;
  for (const std::uint64_t offset : window.next_requests(port_.now()))
    frames += request_frame(request_for(offset));
  if (!frames.empty()) send(std::move(frames));
  if (download_->is_storing) return;
  if (window.stored_bytes() == window.file_bytes()) return finish();
  if (std::string bytes = window.take(); !bytes.empty()) store(std::move(bytes));
}

void snapshot_fetcher::store(std::string bytes) {
  ATOMIX_CHECK(!download_->is_storing, "a draft is written by one job at a time");
  download_->is_storing = true;
  port_.run(
      disk_lane::snapshots,
      [in = directory_,
       number = download_->number,
       file = download_->file,
       offset = download_->window->stored_bytes(),
       bytes = std::move(bytes)] {
        return part_stored{number, write_to_draft(in, *file, offset, bytes)};
      });
}

void snapshot_fetcher::on_stored(const part_stored& done) {
  if (!download_ || download_->number != done.transfer) return;
  if (!done.result.ok()) return fail(done.result);
  download_->is_storing = false;
  download_->has_progress = true;
  download_->active_at = port_.now();
  download_->window->note_stored();
  proceed();
}

void snapshot_fetcher::finish() {
  download_->is_storing = download_->is_complete = true;
  port_.run(disk_lane::snapshots, [in = directory_, file = download_->file, use = download_->use] {
    snapshot_fetched done;
    done.bytes = place_fetched(in, *file, use, done);
    return done;
  });
}

bool snapshot_fetcher::on_fetched(const snapshot_fetched& done) {
  ATOMIX_CHECK(
      download_ && download_->is_complete, "a complete download stays until it is checked");
  if (!done.bytes.ok()) {
    fail(done.bytes.status());
    return false;
  }
  sometimes(probe::snapshot_fetched);
  port_.log(
      severity::info,
      absl::Substitute(
          "received snapshot $0 ($1 bytes) from $2.",
          done.last.index.value(),
          *done.bytes,
          sender_name()));
  if (download_->use == snapshot_use::install) installed_ = done.last.index;
  failures_ = 0;
  unfit_bytes_ = 0;
  download_.reset();
  return true;
}

void snapshot_fetcher::fail(const absl::Status& why) {
  const std::string sender = sender_name();
  const std::string what = absl::StrCat("snapshot ", download_->index.value(), " from ", sender);
  const std::string cause{absl::StripSuffix(why.message(), ".")};
  std::string sentence;
  if (absl::IsDataLoss(why)) {
    sentence = absl::StrCat(
        what, " arrived damaged (", cause, "). The sender is asked to check its file.");
    damaged_from_ = download_->from;
    damaged_ = download_->index;
    ask_for_newest();  // this request carries the damage report, as the next attempt does
  } else {
    sometimes(probe::snapshot_not_written);
    if (absl::IsResourceExhausted(why) && download_->use == snapshot_use::install)
      unfit_bytes_ = download_->window->file_bytes();
    sentence = absl::StrCat(what, " could not be written: ", cause, ". It is fetched again.");
  }
  port_.log(severity::warning, sentence);
  retry_at_ = port_.now() + failure_pause * std::min(failures_++, failure_pauses_max);
  abandon();
}

// Removes the partial file, because on a full disk the log needs its space.
void snapshot_fetcher::abandon() {
  if (download_ && download_->file) {
    port_.run(disk_lane::snapshots, [files = directory_.files, draft = download_->file] {
      draft->data.reset();
      files->remove(draft->path).IgnoreError();
      return std::monostate{};
    });
  }
  download_.reset();
}

}  // namespace atomix::actors
