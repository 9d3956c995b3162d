// SPDX-License-Identifier: Apache-2.0
/// \file Encodes the state at one index while the log is still applied: in slices between runs, and
/// each resource before a run changes it. Pure. A large state without `large_map` cannot be sliced:
/// the disk worker encodes it, and the applier pauses. The result leaves in portions, and the next
/// portion is encoded only when the last one is taken.
#pragma once

#include "actors/applier/log_applier.hpp"

#include "resources/state/sliced_state.hpp"

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace atomix::actors {

/// Encoding this much of a snapshot takes a fraction of a millisecond.
inline constexpr std::size_t slice_bytes_max = 32U << 10U;

/// What the applier must do, in this order.
struct capture_step {
  /// If set: pause, run this on the disk worker, then call `add`.
  std::function<part_encoded()> encode;
  bool wants_slice = false;                  ///< let the event loop run, then call `allow_slice`
  std::shared_ptr<encoded_snapshot> result;  ///< set when a portion is ready
};

class snapshot_capture {
 public:
  explicit snapshot_capture(std::size_t slice_bytes = slice_bytes_max)
      : slice_bytes_(slice_bytes) {}

  /// Requests a capture that begins once this entry is applied, unless one is in progress.
  void request(index_t at_least);
  /// Reports that the state was replaced. A capture in progress starts again with the new state.
  void restart();
  void allow_slice();
  /// Reports that the last portion is written, or that nobody wants this snapshot.
  void on_portion_taken(bool wants_rest, const log_applier& state);
  void add(part_encoded part);

  /// Begins a capture or encodes a slice, if one is due.
  [[nodiscard]] capture_step between_runs(const log_applier& state);
  /// Saves the resources that the planned run will change. Call it again after a pause.
  [[nodiscard]] capture_step before_run(const log_applier& state);

 private:
  struct progress {
    encoded_snapshot portion;
    std::size_t portion_bytes = 0;
    std::deque<resources::sliced_state> queued;  // the parts that follow those of `portion`
    resource_number visited = 0;            // slices have saved all resources up to this number
    resource_number last = 0;               // later resources are not in the snapshot
    std::set<resource_number> saved_early;  // saved out of order, before a run changed them
    std::size_t states_missing = 0;  // parts still to save: the tables, and one for each resource
    std::uint64_t sliced_at = 0;     // `bytes_applied` at the last slice
    bool is_slice_due = true;
  };

  /// The most that is encoded in one piece on the thread of the actors.
  [[nodiscard]] std::size_t inline_bytes_max() const { return 32 * slice_bytes_; }
  void begin(const log_applier& state, capture_step& step);
  void slice(const log_applier& state, capture_step& step);
  std::size_t save(resource_number number, const resource_table::slot& slot, capture_step& step);
  void add_state(std::string label, resources::sliced_state state);
  std::size_t encode_queued(std::size_t budget);
  void hand_over(bool is_last, capture_step& step);

  std::size_t slice_bytes_;
  std::optional<index_t> wanted_;  // none during a capture
  std::unique_ptr<progress> active_;
  std::shared_ptr<encoded_snapshot> refusal_;  // it ends a capture, in place of the next portion
  bool awaits_taker_ = false;  // also across a restart, so that one portion is under way at most
  resource_number unsavable_ = 0;  // the last resource that prevented a snapshot
};

}  // namespace atomix::actors
