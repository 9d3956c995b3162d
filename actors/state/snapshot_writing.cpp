// SPDX-License-Identifier: Apache-2.0
#include "actors/state/snapshot_writing.hpp"

#include "instrumentation/fault_point.hpp"
#include "instrumentation/limit.hpp"
#include "raft/base/check.hpp"
#include "raft/storage/files/text_file.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <iterator>
#include <string_view>

namespace atomix::actors {
namespace {

std::uint64_t bytes_of_part(const std::vector<std::string>& pieces) {
  std::uint64_t sum = 0;
  for (const std::string& piece : pieces)
    sum += piece.size();
  return sum;
}

}  // namespace

std::uint64_t encoded_snapshot::bytes() const {
  std::uint64_t sum = 0;
  for (const std::vector<std::string>& part : parts)
    sum += bytes_of_part(part);
  return sum;
}

void encoded_snapshot::append(encoded_snapshot next) {
  ATOMIX_CHECK(!is_last && next.start.id == start.id, "portions belong to one snapshot");
  if (ends_within_part && !parts.empty()) {
    std::ranges::move(next.parts.front(), std::back_inserter(parts.back()));
    next.parts.pop_front();
  }
  std::ranges::move(next.parts, std::back_inserter(parts));
  is_last = next.is_last;
  ends_within_part = next.ends_within_part;
}

void snapshot_writing::add(encoded_snapshot portion) {
  ATOMIX_CHECK(needs_portion(), "a portion is written before the next one comes");
  state_.append(std::move(portion));
}

void snapshot_writing::discard() {
  writer_.reset();
  files_.remove(draft()).IgnoreError();
}

absl::StatusOr<bool> snapshot_writing::write_next() {
  ATOMIX_CHECK(!needs_portion(), "there is something to write");
  auto is_complete = write_some();
  if (!is_complete.ok()) discard();  // on a full disk the log needs the space
  return is_complete;
}

absl::Status snapshot_writing::begin_part() {
  if (writer_->has_open_part()) return absl::OkStatus();  // an earlier portion has begun it
  if (is_part_continued()) return writer_->begin_open_part();
  return writer_->begin_part(bytes_of_part(state_.parts.front()));
}

absl::Status snapshot_writing::write_piece(std::size_t& budget) {
  std::vector<std::string>& part = state_.parts.front();
  if (piece_ == 0 && offset_ == 0)
    if (auto s = begin_part(); !s.ok()) return s;
  const std::string_view bytes = std::string_view(part[piece_]).substr(offset_, budget);
  if (auto s = writer_->append(bytes); !s.ok()) return s;
  offset_ += bytes.size();
  budget -= bytes.size();
  if (offset_ < part[piece_].size()) return absl::OkStatus();
  std::string{}.swap(part[piece_]);
  offset_ = 0;
  piece_ = (piece_ + 1) % part.size();
  if (piece_ != 0) return absl::OkStatus();
  is_ending_part_ = writer_->has_open_part() && !is_part_continued();
  state_.parts.pop_front();
  return absl::OkStatus();
}

absl::StatusOr<bool> snapshot_writing::write_some() {
  constexpr std::size_t bytes_at_once = 1U << 20U;
  if (writer_ == nullptr) {
    auto writer = raft::snapshot_writer::create(files_, draft(), state_.start, durable_);
    if (!writer.ok()) return writer.status();
    writer_ = *std::move(writer);
  }
  if (is_ending_part_) {
    if (auto s = writer_->end_open_part(); !s.ok()) return s;
    is_ending_part_ = writer_->has_open_part();
    return false;
  }
  for (std::size_t budget = step_limit(bytes_at_once); !state_.parts.empty();) {
    if (budget == 0) return false;
    if (auto s = write_piece(budget); !s.ok()) return s;
    if (is_ending_part_) return false;
  }
  if (!state_.is_last) return false;
  if (auto s = put_in_place(); !s.ok()) return s;
  return true;
}

absl::Status snapshot_writing::put_in_place() {
  fault_point("snapshot.before_end");
  if (auto s = writer_->finish(); !s.ok()) return s;
  fault_point("snapshot.before_rename");
  const std::string path = absl::StrCat(directory_, "/", raft::snapshot_name(last().index));
  if (auto s = raft::put_in_place(files_, directory_, draft(), path, durable_); !s.ok()) return s;
  fault_point("snapshot.written");
  return absl::OkStatus();
}

}  // namespace atomix::actors
