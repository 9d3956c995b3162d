// SPDX-License-Identifier: Apache-2.0
#include "raft/storage/log/recovery.hpp"

#include "instrumentation/constant.hpp"
#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/zeros.hpp"
#include "raft/storage/files/chunk_reader.hpp"
#include "raft/storage/log/record.hpp"
#include "raft/storage/log/recovery_errors.hpp"
#include "raft/storage/log/repaired_record.hpp"
#include "raft/storage/log/segment.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

namespace atomix::raft {
namespace {

struct placed_record {
  record_header header;
  shared_bytes data;
  std::uint64_t offset = 0;
};

class log_scanner {
 public:
  log_scanner(
      file_system& files,
      const std::string& directory,
      const std::string& uuid,
      const scan_range& range)
      : files_(files), directory_(directory), uuid_(uuid), range_(range) {}

  absl::StatusOr<scanned_log> run() {
    out_.mapped = mapped_entries{directory_, uuid_};
    absl::Status read = as_read_error(scan_segments());
    if (range_.ends_at_damage && (absl::IsDataLoss(read) || is_unreadable(read)))
      out_.damage = cause_of_damage(read);
    if (!read.ok() && out_.damage.empty()) return read;
    if (auto status = meet_snapshot(); !status.ok()) return status;
    return std::move(out_);
  }

 private:
  absl::Status scan_segments() {
    const std::uint64_t last_file = out_.last_file = range_.last;
    out_.current = range_.first;
    std::uint64_t sequence = range_.first;
    for (; sequence <= last_file; ++sequence) {
      auto begun = scan_segment(sequence);
      if (!begun.ok()) return begun.status();
      if (!*begun) break;
      if (sequence > range_.first) sometimes(probe::recovery_of_segments);
    }
    const std::uint64_t first_unused = sequence;
    // Check that nothing after the intact part shows that the log was once longer.
    for (std::uint64_t rest = out_.current; rest <= last_file; ++rest) {
      const std::uint64_t from = rest == out_.current ? out_.position : 0;
      if (auto status = inspect_rest(rest, from); !status.ok()) return status;
    }
    // A segment is created only after a batch of the previous one is durable.
    if (first_unused < last_file && !planted(bug::damage_taken_for_torn)) {
      return damaged(
          absl::Substitute(
              "$0 at offset 0: no records are left, but the log went on to segment $1.",
              path_of(first_unused),
              last_file));
    }
    return absl::OkStatus();
  }

  [[nodiscard]] std::string path_of(std::uint64_t sequence) const {
    return absl::StrCat(directory_, "/", segment_name(sequence));
  }

  /// Reads whole batches. Returns false if the segment holds none.
  absl::StatusOr<bool> scan_segment(std::uint64_t sequence) {
    auto opened = files_.open(path_of(sequence), open_mode::existing);
    if (!opened.ok()) return opened.status();
    chunk_reader reader(**opened, drawn(constant::recovery_chunk_bytes, chunk_reader::chunk_bytes));
    auto head = reader.look_at(0, segment_header_bytes);
    if (!head.ok()) return head.status();
    // The first segment is preallocated before the directory has an identity.
    if (sequence == range_.first && head->size() < segment_header_bytes)
      return header_is_cut_short(path_of(sequence), head->size());
    auto header = decode_segment_header(*head);
    if (range_.ends_at_damage) bridge_damage(**opened, sequence, header);
    if (!header && sequence == range_.first && sequence > 1)
      return beginning_is_lost(path_of(sequence));
    if (!header) return false;
    if (auto status = check_header(*header, sequence); !status.ok()) {
      if (planted(bug::damage_taken_for_torn)) return false;
      return status;
    }
    if (sequence == range_.first) begin_segment(*header);

    const std::uint32_t salt = segment_salt(uuid_, sequence);
    std::uint64_t begin = 0;  // the segment's header is part of its first batch
    std::uint64_t offset = segment_header_bytes;
    std::vector<placed_record> batch;
    for (;;) {
      placed_record& record = batch.emplace_back();
      const auto found = read_record(reader, salt, offset, record);
      if (!found.ok()) return found.status();
      if (!*found) {
        if (!skip_damage(**opened, salt, offset)) break;
        batch.clear();
        begin = offset;
        continue;
      }
      offset += record_bytes(record.header.data_bytes);
      if (!record.header.last_of_batch) continue;
      // A segment header counts only with a complete batch; without one, nothing was acknowledged.
      if (begin == 0) begin_segment(*header);
      if (auto status = take_batch(sequence, batch); !status.ok()) return status;
      out_.last_batch = byte_range{sequence, begin, offset};
      out_.current = sequence;
      out_.ends[sequence] = out_.position = begin = offset;
    }
    if (begin == 0 && sequence == range_.first && sequence > 1)
      return beginning_is_lost(path_of(sequence));
    return begin != 0;
  }

  /// Lets a segment follow although its header, or the end of the previous one, is damaged.
  void bridge_damage(file& source, std::uint64_t sequence, std::optional<segment_header>& header) {
    if (!header) {
      header = header_from_records(source, uuid_, sequence);
      if (!header) return;
      // A first entry may replace others. Only the first segment begins the log with it.
      const index_t next = out_.index.last().next();
      header->first_index = std::max(header->first_index, next);
    }
    if (sequence == range_.first) return;
    has_skipped_ = has_skipped_ || header->first_batch > out_.next_batch;
    out_.next_batch = std::max(out_.next_batch, header->first_batch);
    out_.recovered.state = header->state;  // a new cluster needs no vote
  }

  /// Moves `offset` to the next record. The next entry shows whether entries lay in between.
  bool skip_damage(file& source, std::uint32_t salt, std::uint64_t& offset) {
    if (!range_.ends_at_damage) return false;
    const auto next = next_record(source, salt, offset + record_align);
    if (!next) return false;
    offset = next->offset;
    out_.next_batch = next->batch;
    has_skipped_ = true;
    return true;
  }

  /// The first segment says where the log begins. Later ones may restart it after a snapshot.
  void begin_segment(const segment_header& header) {
    out_.next_batch = header.first_batch;
    out_.recovered.state = header.state;
    if (header.first_index != out_.index.last().next()) begin_log(header.first_index.previous());
  }

  void begin_log(index_t start) {
    out_.index = entry_index{start};
    out_.recovered.entries.clear();
    out_.mapped.clear();
  }

  /// Reconciles the entries of the log with those that the snapshot covers.
  absl::Status meet_snapshot() {
    const log_start& snapshot = range_.snapshot;
    const index_t begin = out_.index.start();
    if (begin > snapshot.id.index) {
      return damaged(
          absl::Substitute(
              "$0 has no whole snapshot of the entries up to $1, behind which its log begins.",
              directory_,
              begin.value()));
    }
    auto& recovered = out_.recovered;
    recovered.start = snapshot;
    if (snapshot.id.index.is_none()) return absl::OkStatus();
    if (begin != snapshot.id.index && !out_.index.holds(snapshot.id)) {
      sometimes(probe::log_behind_snapshot);
      out_.is_outdated = true;
      recovered.entries.clear();
      out_.mapped.clear();
      return absl::OkStatus();
    }
    const entry_id earlier = begin.is_none() ? entry_id{} : range_.earlier;
    if (earlier.index < begin || earlier.index >= snapshot.id.index) return absl::OkStatus();
    recovered.earlier.push_back(earlier);
    for (const entry_id& first : out_.index.terms()) {
      const bool is_between = first.index > earlier.index && first.index <= snapshot.id.index;
      if (is_between && first.term > earlier.term) recovered.earlier.push_back(first);
    }
    return absl::OkStatus();
  }

  /// Reads the record at `offset`. Returns false unless it is a valid record of the expected batch.
  absl::StatusOr<bool> read_record(
      chunk_reader& reader, std::uint32_t salt, std::uint64_t offset, placed_record& record) {
    auto head = reader.look_at(offset, record_header_bytes);
    if (!head.ok()) return head.status();
    record.offset = offset;
    const bool has_header =
        decode_header(*head, salt, offset, record.header)
        || (range_.ends_at_damage && repair_state_record(*head, salt, offset, record.header));
    if (!has_header) return false;
    if (record.header.batch != out_.next_batch) return false;
    const std::uint64_t begin = offset + record_header_bytes;
    auto data = reader.look_at(begin, padded(record.header.data_bytes));
    if (!data.ok()) return data.status();
    if (data->size() < record.header.data_bytes) return false;
    shared_bytes kept = data->empty() ? shared_bytes{} : reader.share(begin, data->size());
    // A configuration takes effect without being applied, so it must not stay mapped.
    if (record.header.kind == entry_kind::configuration) kept = shared_bytes{std::string{*data}};
    if (!data_intact(record.header, kept.view(), salt, offset)) return false;
    record.data = kept.slice(0, record.header.data_bytes);
    return true;
  }

  absl::Status check_header(const segment_header& header, std::uint64_t sequence) const {
    const std::string path = path_of(sequence);
    if (header.version != log_format_version) {
      return absl::FailedPreconditionError(
          absl::Substitute(
              "$0 has format $1, and this program reads format $2 only. Use the program that wrote "
              "it, or a newer one.",
              path,
              header.version,
              log_format_version));
    }
    if (header.sequence != sequence || header.uuid != uuid_) {
      return damaged(
          absl::Substitute(
              "$0 was written as segment $1 of data directory $2, but stands here as segment $3 of "
              "$4.",
              path,
              header.sequence,
              header.uuid,
              sequence,
              uuid_));
    }
    // Batches are counted without a gap. Only entries that the snapshot covers may be missing.
    const bool follows = header.first_batch == out_.next_batch
                         && header.state == out_.recovered.state
                         && (header.first_index == out_.index.last().next()
                             || header.first_index.previous() <= range_.snapshot.id.index);
    if (follows || (sequence == range_.first && sequence > 1)) return absl::OkStatus();
    const std::string before =
        sequence == range_.first
            ? path
            : absl::StrCat(path_of(out_.current), " at offset ", out_.position);
    const auto place = [](std::uint64_t batch, std::uint64_t entry, const hard_state& state) {
      return absl::Substitute(
          "batch $0 and entry $1 in term $2$3",
          batch,
          entry,
          state.term.value(),
          state.vote.is_none() ? "" : absl::StrCat(" (vote ", state.vote.value(), ")"));
    };
    return damaged(
        absl::Substitute(
            "$0: durable records are missing or were changed; $1 goes on with $2, but what was "
            "found before it ends where $3 would come next.",
            before,
            path,
            place(header.first_batch, header.first_index.value(), header.state),
            place(out_.next_batch, out_.index.last().next().value(), out_.recovered.state)));
  }

  absl::Status take_batch(std::uint64_t sequence, std::vector<placed_record>& batch) {
    const record_header& last = batch.back().header;
    out_.is_sealed = batch.size() == 1 && last.type == record_type::state
                     && last.state() == out_.recovered.state;
    for (placed_record& record : batch) {
      const record_header& h = record.header;
      if (!h.known) return of_newer_program(path_of(sequence), record.offset);
      if (h.type == record_type::state) {
        out_.recovered.state = h.state();
        continue;
      }
      const index_t index{h.index_or_vote};
      const bool is_behind_gap = std::exchange(has_skipped_, false) && !resume_at(h.id());
      if (is_behind_gap || index.is_none() || index > out_.index.last().next()) {
        return damaged(
            absl::Substitute(
                "$0 at offset $1: entry $2 does not follow entry $3.",
                path_of(sequence),
                record.offset,
                index.value(),
                out_.index.last().value()));
      }
      // This entry replaces entries of segments that were deleted.
      if (index <= out_.index.start()) begin_log(index.previous());
      const entry_location where{
          static_cast<std::uint32_t>(sequence), static_cast<std::uint32_t>(record.offset)};
      if (out_.index.place(h.id(), where)) sometimes(probe::recovery_meets_replaced_entries);
      take_entry(h, where, std::move(record.data));
    }
    batch.clear();
    ++out_.next_batch;
    return absl::OkStatus();
  }

  /// Whether the log can go on with this entry after skipped records. A skipped entry would have
  /// taken its index, or replaced the last entry in a later term.
  bool resume_at(const entry_id& id) {
    const index_t last = out_.index.last();
    const bool is_covered = last < range_.snapshot.id.index && id.index <= range_.snapshot.id.index;
    if (is_covered) begin_log(id.index.previous());
    const bool has_entries = last > out_.index.start();
    return is_covered
           || (id.index == last.next() && (!has_entries || out_.index.holds({id.term, last})));
  }

  /// Keeps the entries that no snapshot covers.
  void take_entry(const record_header& h, entry_location where, shared_bytes data) {
    const index_t index = h.id().index;
    auto& entries = out_.recovered.entries;
    const index_t kept_behind = std::max(range_.snapshot.id.index, out_.index.start());
    if (index <= kept_behind) {
      out_.mapped.clear();
      return entries.clear();
    }
    entries.resize(static_cast<std::size_t>(index.value() - kept_behind.value() - 1));
    entries.push_back({h.id(), h.kind, h.time, std::move(data)});
    out_.mapped.add(h.id(), where, h.data_crc);
  }

  /// Inspects everything after the last good batch: zeros are fine, a later batch is proof of
  /// damage, and anything else is what a power cut left of the last write.
  absl::Status inspect_rest(std::uint64_t sequence, std::uint64_t from) {
    auto opened = files_.open(path_of(sequence), open_mode::existing);
    if (!opened.ok()) return opened.status();
    const bool blind = planted(bug::damage_taken_for_torn);
    const std::uint32_t salt = segment_salt(uuid_, sequence);
    std::uint64_t nonzero_end = from;
    for (std::uint64_t at = from;;) {
      // Chunks overlap so that a header across their border is seen.
      auto chunk = (*opened)->read(at, chunk_reader::chunk_bytes + record_header_bytes);
      if (!chunk.ok()) return chunk.status();
      const std::size_t used = size_without_zeros(*chunk);
      if (const auto found = later_batch(*chunk, used, salt, at); found && !blind) {
        return damaged(
            absl::Substitute(
                "$0 at offset $1: a record that had been made durable is unreadable (batch $2 is "
                "missing, but $3 holds a later one at offset $4).",
                path_of(out_.current),
                out_.position,
                out_.next_batch,
                path_of(sequence),
                *found));
      }
      if (used != 0) nonzero_end = at + used;
      if (chunk->size() < chunk_reader::chunk_bytes + record_header_bytes) break;
      at += chunk_reader::chunk_bytes;
    }
    if (nonzero_end > from) {
      sometimes(probe::recovery_of_torn_write);
      out_.torn.push_back({sequence, from, nonzero_end});
    }
    return absl::OkStatus();
  }

  /// Searches the records that begin in the first `used` bytes for one of a later batch. A header
  /// is never all zeros.
  [[nodiscard]] std::optional<std::uint64_t> later_batch(
      std::string_view chunk, std::size_t used, std::uint32_t salt, std::uint64_t start) const {
    record_header header;
    const std::size_t end = std::min(chunk.size(), used + record_header_bytes);
    for (std::size_t at = 0; at + record_header_bytes <= end; at += record_align) {
      if (!decode_header(chunk.substr(at), salt, start + at, header)) continue;
      if (header.batch > out_.next_batch) return start + at;
    }
    return std::nullopt;
  }

  file_system& files_;
  const std::string& directory_;
  const std::string& uuid_;
  const scan_range& range_;
  scanned_log out_;
  bool has_skipped_ = false;  // entries before the next one may be missing
};

}  // namespace

absl::StatusOr<scanned_log> scan_log(
    file_system& files,
    const std::string& directory,
    const std::string& uuid,
    const scan_range& range) {
  return log_scanner(files, directory, uuid, range).run();
}

}  // namespace atomix::raft
