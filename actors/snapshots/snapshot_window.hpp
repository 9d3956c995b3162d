// SPDX-License-Identifier: Apache-2.0
/// \file Decides which parts of a snapshot a member asks for, and puts the answers into order.
///
/// Many parts are under way at once, or each would cost a round trip. Heartbeats and appends wait
/// behind them on the same connection, so the window shrinks when answers begin to queue.
///
/// A late answer is never taken for a lost one. When nothing arrives, the member sends a probe: a
/// request beyond the end of the file, whose answer has no data. Answers come in order, so what was
/// asked for before an answered probe is lost.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::actors {

class snapshot_window {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  /// The most bytes that are requested and not yet stored. This allows 100 MB/s at a round trip of
  /// 150 ms.
  static constexpr std::uint64_t bytes_max = 16U << 20U;
  static constexpr std::uint64_t parts_max = 256;

  /// Requires: both sizes are positive.
  snapshot_window(std::uint64_t file_bytes, std::uint64_t part_bytes);

  /// The offsets to ask for now.
  [[nodiscard]] std::vector<std::uint64_t> next_requests(time_point now);
  /// Whether a part of this size can be at that offset.
  [[nodiscard]] bool fits(std::uint64_t offset, std::uint64_t size) const;
  /// Adds a received part. Returns false if it is a duplicate. Requires: it `fits`.
  bool add(std::uint64_t offset, std::string data, time_point now);

  /// The offset of a new probe; none if no answer is awaited.
  [[nodiscard]] std::optional<std::uint64_t> next_probe();
  void note_probe_answered(std::uint64_t offset);

  /// Removes and returns the parts that follow `stored_bytes` without a gap.
  /// Requires: earlier ones are stored.
  [[nodiscard]] std::string take();
  /// Records that everything that `take` has returned is on the disk.
  void note_stored() { stored_ = taken_; }
  [[nodiscard]] std::uint64_t stored_bytes() const { return stored_; }
  [[nodiscard]] std::uint64_t file_bytes() const { return file_bytes_; }

 private:
  struct request {
    time_point sent;
    std::uint64_t probes_before = 0;
  };

  void adapt(time_point::duration round_trip);

  std::uint64_t file_bytes_;
  std::uint64_t part_bytes_;
  std::uint64_t limit_bytes_;
  std::uint64_t window_bytes_;  // how much may be in flight; from one part to `limit_bytes_`
  std::uint64_t stored_ = 0;
  std::uint64_t taken_ = 0;
  std::uint64_t next_ = 0;  // the first offset that was never asked for
  std::uint64_t probes_ = 0;
  time_point::duration fastest_ = time_point::duration::max();  // the fastest round trip so far
  std::map<std::uint64_t, request> asked_;
  std::set<std::uint64_t> lost_;
  std::map<std::uint64_t, std::string> arrived_;
};

}  // namespace atomix::actors
