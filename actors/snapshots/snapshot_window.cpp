// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshots/snapshot_window.hpp"

#include "instrumentation/constant.hpp"
#include "instrumentation/planted.hpp"

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

constexpr std::uint64_t first_window_bytes = 256U << 10U;
// Answers may queue for this long, or for half a round trip if that is longer.
constexpr std::chrono::milliseconds queueing_allowed{20};

}  // namespace

snapshot_window::snapshot_window(std::uint64_t file_bytes, std::uint64_t part_bytes)
    : file_bytes_(file_bytes),
      part_bytes_(part_bytes),
      limit_bytes_(std::max(part_bytes, std::min(bytes_max, parts_max * part_bytes))),
      window_bytes_(
          std::clamp(
              drawn(constant::snapshot_window_bytes, first_window_bytes),
              part_bytes,
              limit_bytes_)) {}

std::vector<std::uint64_t> snapshot_window::next_requests(time_point now) {
  std::vector<std::uint64_t> offsets;
  while ((asked_.size() + 1) * part_bytes_ <= window_bytes_) {
    if (!lost_.empty()) {
      offsets.push_back(*lost_.begin());
      lost_.erase(lost_.begin());
    } else if (next_ < file_bytes_ && next_ + part_bytes_ - stored_ <= limit_bytes_) {
      offsets.push_back(std::exchange(next_, next_ + part_bytes_));
    } else {
      break;
    }
    asked_[offsets.back()] = {now, probes_};
  }
  return offsets;
}

bool snapshot_window::fits(std::uint64_t offset, std::uint64_t size) const {
  return offset < file_bytes_ && offset % part_bytes_ == 0
         && size == std::min(part_bytes_, file_bytes_ - offset);
}

bool snapshot_window::add(std::uint64_t offset, std::string data, time_point now) {
  if (const auto asked = asked_.find(offset); asked != asked_.end()) {
    adapt(now - asked->second.sent);
    asked_.erase(asked);
  } else if (lost_.erase(offset) == 0) {
    return false;
  }
  arrived_[offset] = std::move(data);
  return true;
}

// Per round trip, the window doubles while there is no queue, and loses a quarter while the queue
// is too long.
void snapshot_window::adapt(time_point::duration round_trip) {
  const bool is_first = fastest_ == time_point::duration::max();
  fastest_ = std::min(fastest_, round_trip);
  if (is_first) return;  // there is nothing to compare it with
  const auto queued = round_trip - fastest_;
  const auto allowed = std::max<time_point::duration>(queueing_allowed, fastest_ / 2);
  if (queued < allowed / 2) window_bytes_ = std::min(window_bytes_ + part_bytes_, limit_bytes_);
  if (queued > allowed) window_bytes_ = std::max(window_bytes_ - part_bytes_ / 4, part_bytes_);
  // One part does not queue behind itself: the link has become slower.
  if (queued > allowed && window_bytes_ == part_bytes_ && asked_.size() == 1) fastest_ = round_trip;
}

std::optional<std::uint64_t> snapshot_window::next_probe() {
  if (asked_.empty()) return std::nullopt;
  return file_bytes_ + ++probes_;
}

void snapshot_window::note_probe_answered(std::uint64_t offset) {
  const std::uint64_t probe = offset - file_bytes_;
  if (probe > probes_) return;  // the probe belongs to an earlier transfer
  std::erase_if(asked_, [&](const auto& each) {
    const bool is_lost = each.second.probes_before < probe;
    if (is_lost && !planted(bug::lost_part_forgotten)) lost_.insert(each.first);
    return is_lost;
  });
}

std::string snapshot_window::take() {
  // The log shares the disk, and must not wait for a long write.
  const std::size_t bytes_at_once = drawn(constant::snapshot_write_bytes, 1U << 20U);
  std::string bytes;
  while (!arrived_.empty() && arrived_.begin()->first == taken_ && bytes.size() < bytes_at_once) {
    bytes += arrived_.begin()->second;
    taken_ += arrived_.begin()->second.size();
    arrived_.erase(arrived_.begin());
  }
  return bytes;
}

}  // namespace atomix::actors
