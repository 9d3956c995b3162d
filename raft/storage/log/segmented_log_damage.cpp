// SPDX-License-Identifier: Apache-2.0
// Makes damage visible, finds it, and leaves it behind.
#include "instrumentation/probe.hpp"
#include "raft/storage/damage.hpp"
#include "raft/storage/log/end_mark.hpp"
#include "raft/storage/log/record.hpp"
#include "raft/storage/log/segmented_log.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::raft {
namespace {

/// Checks the records of one segment, from a record's beginning on.
class record_check {
 public:
  record_check(file& source, std::string path, std::string uuid, std::uint64_t sequence)
      : source_(source), path_(std::move(path)), uuid_(std::move(uuid)), sequence_(sequence) {}

  /// Checks about `bytes` bytes, and at least one record. Returns the offset of the next one.
  absl::StatusOr<std::uint64_t> run(std::uint64_t from, std::uint64_t end, std::size_t bytes) {
    const std::size_t least = segment_header_bytes + record_header_bytes;
    auto chunk = source_.read(from, std::min<std::uint64_t>(end - from, std::max(bytes, least)));
    if (!chunk.ok()) return chunk.status();
    if (from == 0 && !has_own_header(*chunk)) return damage_at(0, "the header");
    const std::uint32_t salt = segment_salt(uuid_, sequence_);
    std::size_t at = from == 0 ? segment_header_bytes : 0;
    for (bool is_first = true; from + at < end; is_first = false) {
      if (!is_first && at + record_header_bytes > chunk->size()) break;
      record_header header;
      if (!decode_header(std::string_view{*chunk}.substr(at), salt, from + at, header))
        return damage_at(from + at, "a record");
      const std::size_t next = at + record_bytes(header.data_bytes);
      if (next > chunk->size() && !is_first) break;
      if (next > chunk->size()) chunk = source_.read(from, next);
      if (!chunk.ok()) return chunk.status();
      const std::string_view data = std::string_view{*chunk}.substr(
          std::min(at + record_header_bytes, chunk->size()), padded(header.data_bytes));
      if (!data_intact(header, data, salt, from + at)) return damage_at(from + at, "a record");
      at = next;
    }
    return from + at;
  }

  /// Checks only the header of the segment, and that of the record at `offset`.
  absl::Status check_headers(std::uint64_t offset) {
    const auto first = source_.read(0, segment_header_bytes);
    if (!first.ok()) return first.status();
    if (!has_own_header(*first)) return damage_at(0, "the header");
    const auto bytes = source_.read(offset, record_header_bytes);
    if (!bytes.ok()) return bytes.status();
    record_header header;
    const bool is_intact = decode_header(*bytes, segment_salt(uuid_, sequence_), offset, header);
    return is_intact ? absl::OkStatus() : damage_at(offset, "a record");
  }

 private:
  [[nodiscard]] bool has_own_header(std::string_view bytes) const {
    const auto header = decode_segment_header(bytes);
    return header && header->sequence == sequence_ && header->uuid == uuid_;
  }
  [[nodiscard]] absl::Status damage_at(std::uint64_t offset, const char* what) const {
    return damaged(
        absl::StrCat(path_, " at offset ", offset, ": ", what, " does not match its checksum."));
  }

  file& source_;
  const std::string path_;
  const std::string uuid_;
  const std::uint64_t sequence_;
};

}  // namespace

absl::Status segmented_log::failure() const {
  const std::lock_guard guard(state_mutex_);
  return failure_;
}

absl::Status segmented_log::write_seal() {
  const save_batch same_state{true, state_, {}, {}};
  absl::Status status = append_records({&same_state, 1});
  if (status.ok()) is_sealed_ = true;
  return status;
}

/// A seal is not counted, because nothing is lost with it.
void segmented_log::mark_end() {
  marks_end_ = true;
  const std::uint64_t uncounted = is_sealed_ ? 2 : 1;
  if (durable() && next_batch_ > uncounted)
    write_end_mark(files_, options_.directory, uuid_, next_batch_ - uncounted);
}

/// Writes to a file that was deleted, replaced or truncated succeed, and are lost. So this looks
/// for the last batch under the file's name. Returns only an error with a `damaged_segment`.
absl::Status segmented_log::check_current() {
  std::unique_lock guard(state_mutex_);
  const std::shared_ptr<segment_file> segment = current_;
  const std::uint64_t offset = last_batch_at_;
  guard.unlock();
  if (offset == 0) return absl::OkStatus();
  const auto named = files_.open(segment->path, open_mode::existing);
  // If the whole directory is being deleted, no repair can work, and the member must stay up for a
  // backup. A later check tells the two apart.
  const bool is_missing = absl::IsNotFound(named.status());
  const bool was_missing = was_current_missing_.exchange(is_missing);
  if (is_missing
      && !(was_missing && read_identity(files_, options_.directory).value_or(std::nullopt)))
    return absl::OkStatus();
  const absl::Status found =
      named.ok()
          ? record_check{**named, segment->path, uuid_, segment->sequence}.check_headers(offset)
          : named.status();
  guard.lock();
  const bool is_damaged = blames_file(found) && segment->sequence >= first_;  // else it was cut
  return is_damaged ? in_segment(segment->sequence, found) : absl::OkStatus();
}

/// Open files take writes after their directory was deleted, moved or replaced, but no start finds
/// those. A single file that is missing is damage: see `check_current`.
absl::Status segmented_log::check_directory() const {
  if (!directory_.ok()) return absl::OkStatus();
  std::unique_lock guard(state_mutex_);
  const std::shared_ptr<segment_file> segment = current_;
  guard.unlock();
  const auto lacks = [this](const std::string& path) {
    return absl::IsNotFound(files_.identify(path).status());
  };
  const auto now = files_.identify(options_.directory);
  const bool is_other = now.ok() && *now != *directory_;
  if (!is_other && !(lacks(segment->path) && lacks(options_.directory + "/identity")))
    return absl::OkStatus();
  return absl::NotFoundError(options_.directory + " was deleted, moved or replaced.");
}

absl::Status segmented_log::seal() {
  if (!failure().ok() || !check_directory().ok()) return absl::OkStatus();
  mark_end();
  if (is_sealed_) return absl::OkStatus();
  // The reserve is for entries. Without room, the batch stays unsealed.
  const absl::Status room = make_room(record_bytes(0), 0);
  if (absl::IsResourceExhausted(room)) return absl::OkStatus();
  if (!room.ok()) return fail(room);
  sometimes(probe::log_sealed);
  const absl::Status sealed = write_seal();
  return sealed.ok() ? check_current() : sealed;
}

absl::StatusOr<std::optional<index_t>> segmented_log::leave_segment(std::uint64_t sequence) {
  if (auto s = failure(); !s.ok()) return s;
  if (sequence == current_->sequence && position_ != 0) {
    const absl::Status switched = switch_segment(0, fill_ahead_bytes(options_.segment_bytes));
    if (!switched.ok()) return absl::IsResourceExhausted(switched) ? switched : fail(switched);
  }
  // The hard state must be in the new segment before the old one can go.
  if (sequence + 1 == current_->sequence && position_ == 0) {
    if (auto s = write_seal(); !s.ok()) return s;
  }
  const std::lock_guard guard(state_mutex_);
  if (sequence < first_) return std::optional<index_t>{};
  return std::optional{index_.last_upto_segment(sequence)};
}

/// Moves `at` to the next records that are to be checked, and returns their end; 0: there are none.
std::uint64_t segmented_log::end_of_scrub(scrub_position& at) const {
  const std::lock_guard guard(state_mutex_);
  if (at.last == 0) at = {first_, 0, current_->sequence, published_};
  if (at.sequence < first_) at = {first_, 0, at.last, at.last_end};
  for (; at.sequence <= at.last; ++at.sequence, at.offset = 0) {
    const std::uint64_t end = at.sequence == at.last ? at.last_end : ends_.at(at.sequence);
    if (at.offset < end) return end;
  }
  return 0;
}

absl::StatusOr<std::uint64_t> segmented_log::scrub(scrub_position& at, std::size_t bytes) {
  const std::uint64_t end = end_of_scrub(at);
  if (end == 0) return 0;
  const std::string path = absl::StrCat(options_.directory, "/", segment_name(at.sequence));
  const auto source = files_.open(path, open_mode::existing);
  if (source.ok()) (*source)->bypass_cache();
  const absl::StatusOr<std::uint64_t> next =
      source.ok() ? record_check{**source, path, uuid_, at.sequence}.run(at.offset, end, bytes)
                  : source.status();
  const std::uint64_t from = std::exchange(at.offset, next.value_or(end));
  const std::lock_guard guard(state_mutex_);
  if (next.ok() || at.sequence < first_) return at.offset - from;  // else it was cut meanwhile
  return in_segment(at.sequence, next.status());
}

/// The file may have been deleted, replaced or truncated since it was prepared, and writes to the
/// old handle would then be lost. Requires: `fill_mutex_` is held.
void segmented_log::reopen_prepared() {
  if (prepared_ == nullptr) return;
  auto opened = open_segment(files_, options_.directory, prepared_->sequence);
  if (absl::IsNotFound(opened.status())) prepared_ = nullptr;
  if (!opened.ok()) return;
  (*opened)->filled = std::min<std::uint64_t>((*opened)->filled, prepared_->filled);
  prepared_ = *std::move(opened);
}

/// A start would refuse the directory without a segment that the identity counts.
/// Requires: `fill_mutex_` is held.
absl::StatusOr<std::string> segmented_log::repair_prepared() {
  reopen_prepared();
  const std::uint64_t next = current_->sequence + 1;
  if (prepared_ != nullptr || owner_.segments < next) return "";
  auto created = create_segment(files_, options_.directory, next, 0, durable());
  if (!created.ok()) return created.status();
  prepared_ = *std::move(created);
  return absl::StrCat(prepared_->path, " is missing. It held no records yet.");
}

absl::StatusOr<std::string> segmented_log::repair_identity() {
  const std::lock_guard filling(fill_mutex_);
  const auto found = read_identity(files_, options_.directory);
  if (found.ok() && found->has_value() && (*found)->uuid == uuid_) return repair_prepared();
  if (found.ok()) return absl::NotFoundError(options_.directory + " is not this log's any more.");
  if (!blames_file(found.status())) return found.status();
  if (auto s = write_identity(files_, options_.directory, owner_, durable()); !s.ok()) return s;
  return cause_of_damage(found.status());
}

}  // namespace atomix::raft
