// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/scrubber.hpp"

#include "raft/storage/damage.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::actors {

scrub_step scrubber::next() {
  if (stage_ == stage::small_files) return check_small_files();
  if (stage_ == stage::snapshots && !snapshots_.empty()) return check_snapshot();
  stage_ = stage::log;
  return check_log();
}

scrub_step scrubber::check_small_files() {
  stage_ = stage::snapshots;
  scrub_step done;
  const auto identity = parts_.log->repair_identity();
  // The directory watch reports a directory that is gone.
  const auto names = absl::IsNotFound(identity.status()) ? identity.status()
                                                         : parts_.files->list(parts_.directory);
  if (!names.ok()) return {.pass = scrub_step::progress::given_up};
  done.rewritten = parts_.notes.repair();
  if (!identity.value_or("").empty()) done.rewritten.push_back(*identity);
  snapshots_ = raft::snapshots_among(*names);
  if (!parts_.newest.is_none() && !std::ranges::contains(snapshots_, parts_.newest))
    snapshots_.insert(snapshots_.begin(), parts_.newest);
  std::ranges::reverse(snapshots_);  // the newest is read first
  return done;
}

scrub_step scrubber::check_snapshot() {
  const index_t index = snapshots_.back();
  absl::StatusOr<bool> has_more = true;
  if (reader_ != nullptr) {
    has_more = reader_->skip(parts_.step_bytes);
  } else {
    const std::string path = absl::StrCat(parts_.directory, "/", raft::snapshot_name(index));
    auto opened = raft::snapshot_reader::open(*parts_.files, path, raft::read_from::media);
    if (opened.ok()) {
      reader_ = *std::move(opened);
    } else {
      has_more = opened.status();
    }
  }
  scrub_step done{
      .bytes = reader_ ? std::min<std::uint64_t>(reader_->bytes(), parts_.step_bytes) : 0};
  if (has_more.value_or(false)) return done;
  reader_.reset();
  snapshots_.pop_back();
  if (raft::blames_file(has_more.status())) {
    done.damage = has_more.status();
    done.snapshot = index;
  }
  return done;
}

scrub_step scrubber::check_log() {
  const auto bytes = parts_.log->scrub(position_, parts_.step_bytes);
  if (raft::damaged_segment(bytes.status())) return {.damage = bytes.status()};
  if (!bytes.ok()) return {.pass = scrub_step::progress::given_up};
  return {
      .pass = *bytes == 0 ? scrub_step::progress::complete : scrub_step::progress::goes_on,
      .bytes = *bytes};
}

}  // namespace atomix::actors
