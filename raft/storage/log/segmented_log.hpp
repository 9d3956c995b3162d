// SPDX-License-Identifier: Apache-2.0
/// \file The log that `log::open` returns: appends to the current segment, reads back by index,
/// keeps the next segment ready. Creation and recovery are in setup.cpp and recovery.cpp.
#pragma once

#include "raft/storage/directory/identity.hpp"
#include "raft/storage/log.hpp"
#include "raft/storage/log/batch_encoder.hpp"
#include "raft/storage/log/recovery.hpp"
#include "raft/storage/log/segment.hpp"

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace atomix::raft {

/// How far zeros are kept ahead of the write position.
[[nodiscard]] std::uint64_t fill_ahead_bytes(std::uint64_t segment_bytes);

/// One thread appends; others may `read` and `prepare` meanwhile.
class segmented_log final : public log {
 public:
  struct parts {
    std::unique_ptr<directory_lock> lock;
    identity owner;
    scanned_log scanned;  // after `settle_log`
    std::shared_ptr<segment_file> current;
    std::shared_ptr<segment_file> prepared;  // the next segment, or null
  };

  segmented_log(file_system& files, const log_options& options, parts p);

  absl::Status append(absl::Span<const save_batch> batches) override;
  absl::StatusOr<std::vector<entry>> read(index_t from, std::size_t bytes_max) override;
  absl::Status make_room_for(absl::Span<const save_batch> batches) override;
  [[nodiscard]] bool lacks_room() const override { return lacks_room_; }
  absl::Status prepare() override;
  absl::Status cut(entry_id upto, entry_id newest) override;
  [[nodiscard]] std::uint64_t bytes() const override;
  absl::Status seal() override;
  absl::StatusOr<std::uint64_t> scrub(scrub_position& at, std::size_t bytes) override;
  absl::StatusOr<std::string> repair_identity() override;
  absl::StatusOr<std::optional<index_t>> leave_segment(std::uint64_t sequence) override;

  /// Whether a snapshot covers more than the recovered log.
  [[nodiscard]] bool is_outdated() const { return is_outdated_; }

 private:
  /// What a reader needs to know, taken at one moment.
  struct read_plan {
    std::vector<entry_location> locations;  // of the entries from the first wanted one on
    std::uint64_t end = ~std::uint64_t{0};  // the end of what may be read in their segment
    std::uint64_t replacements = 0;  // if it is equal in two plans, they describe the same log
  };

  absl::Status write_batch(absl::Span<const save_batch> batches, std::uint64_t size);
  absl::Status make_room(std::uint64_t size, std::uint64_t ahead);
  absl::Status switch_segment(std::uint64_t size, std::uint64_t ahead);
  absl::Status begin_format_2(absl::Span<const save_batch> batches);
  absl::Status begin_format_3();
  /// Drops all entries; the next append follows `index`.
  [[nodiscard]] absl::Status begin_behind(index_t index, std::uint64_t ahead);
  absl::Status restart_behind(index_t index, std::uint64_t ahead);
  absl::Status append_records(absl::Span<const save_batch> batches);
  absl::Status append_anew(absl::Span<const save_batch> batches, std::size_t beginning);
  absl::Status note_prepared();
  void reopen_prepared();
  absl::StatusOr<std::string> repair_prepared();
  [[nodiscard]] std::uint64_t last_segment() const;
  void check_contiguous(absl::Span<const save_batch> batches) const;
  void publish();
  absl::Status fail(absl::Status first);
  [[nodiscard]] absl::Status failure() const;
  absl::Status write_seal();
  void mark_end();
  [[nodiscard]] absl::Status check_current();
  [[nodiscard]] absl::Status check_directory() const;
  absl::Status fill_ahead();
  [[nodiscard]] std::uint64_t end_of_scrub(scrub_position& at) const;

  absl::StatusOr<read_plan> plan_read(index_t from, std::size_t bytes_max) const;
  absl::StatusOr<shared_bytes> load_planned(
      std::size_t bytes_max, const read_plan& plan, std::uint32_t salt);
  absl::StatusOr<file*> reader_of(std::uint64_t sequence);
  absl::StatusOr<std::vector<entry>> read_planned(
      index_t from, std::size_t bytes_max, const read_plan& plan);

  [[nodiscard]] bool durable() const { return options_.level == durability::disk; }

  file_system& files_;
  const log_options options_;
  const std::string uuid_;
  const std::unique_ptr<directory_lock> lock_;
  const absl::StatusOr<file_id> directory_ = files_.identify(options_.directory);

  // Used only by the appending thread.
  batch_encoder encoder_;
  std::uint64_t next_batch_;
  hard_state state_;
  std::uint64_t position_;
  index_t last_written_;  // where a recovery would find the end of the log
  bool is_format_1_;
  bool is_sealed_;
  bool marks_end_ = false;  // from the first call of `seal` on
  const bool is_outdated_;
  std::atomic<bool> lacks_room_ = false;
  std::atomic<bool> was_current_missing_ = false;  // at the last call of `check_current`

  // Order of locking: fill, read, state.
  std::mutex fill_mutex_;  // guards the extension of files, and the next two fields
  identity owner_;
  std::shared_ptr<segment_file> prepared_;

  std::mutex read_mutex_;
  std::map<std::uint64_t, std::unique_ptr<file>> readers_;

  mutable std::mutex state_mutex_;  // held for moments only
  absl::Status failure_;
  entry_index index_;
  std::uint64_t replacements_ = 0;               // how often entries have been replaced
  std::shared_ptr<segment_file> current_;        // changed under both `fill_mutex_` and this one
  std::uint64_t first_;                          // the first segment
  std::uint64_t published_;                      // end of what is durable in `current_`
  std::uint64_t last_batch_at_ = 0;              // its offset in `current_`; 0: it is not known
  std::map<std::uint64_t, std::uint64_t> ends_;  // of the records of earlier segments
};

}  // namespace atomix::raft
