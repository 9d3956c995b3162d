// SPDX-License-Identifier: Apache-2.0
/// \file Constants that guard a rare path: steps, intervals, batch sizes and thresholds. A
/// simulated run may draw a much smaller value for each. In every other build they are what the
/// callers pass.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#ifdef ATOMIX_COMMON
#error "This differs in the simulator: include it in the source itself, and run cmake again."
#endif

namespace atomix {

/// The name of each constant, as scenario files have it, and the range from which runs draw it.
// clang-format off
#define ATOMIX_CONSTANTS(X) \
  X(batches_per_mark, 1, 8) \
  X(log_readers_max, 1, 2) \
  X(zero_chunk_bytes, 512, 4'096) \
  X(recovery_chunk_bytes, 256, 4'096) \
  X(snapshot_block_bytes, 64, 1'024) \
  X(spare_cache_bytes, 1, 1'024) \
  X(paced_window_bytes, 16, 256) \
  X(seal_pause_ms, 4, 16) \
  X(compared_rounds_max, 2, 4) \
  X(copied_event_bytes, 1, 64) \
  X(answer_bytes_ahead, 64, 512) \
  X(keep_alive_batch_max, 2, 3) \
  X(kept_attachments_max, 1, 2) \
  X(call_kinds_max, 8, 16) \
  X(snapshot_window_bytes, 256, 1'024) \
  X(snapshot_write_bytes, 1, 1'024) \
  X(scrub_step_bytes, 128, 2'048) \
  X(applied_run_max, 1, 4) \
  X(checked_backlog_bytes, 1, 1'024) \
  X(events_acknowledged_together, 1, 4) \
  X(direct_period_ms, 500, 2'000) \
  X(copied_entries_at_once, 1, 3) \
  X(counted_ranges_max, 1, 2) \
  X(removal_spans_max, 1, 3) \
  X(paced_idle_ms, 1, 4) \
  X(snapshot_portion_bytes, 256, 4'096)
// clang-format on

#define ATOMIX_CONSTANT_NAME(name, least, most) name,
enum class constant : std::uint8_t { ATOMIX_CONSTANTS(ATOMIX_CONSTANT_NAME) count };
#undef ATOMIX_CONSTANT_NAME

#ifdef ATOMIX_SIMULATION

/// A value for each `constant`. 0: the usual one.
using constant_values = std::array<std::uint64_t, static_cast<std::size_t>(constant::count)>;

struct constant_range {
  const char* name;
  std::uint64_t least;
  std::uint64_t most;
};

/// `index` is a position in `constant_values`.
[[nodiscard]] const constant_range& range_of_constant(std::size_t index);

/// While this exists, `drawn` returns these values on this thread.
class drawn_constants {
 public:
  explicit drawn_constants(const constant_values& values);
  drawn_constants(const drawn_constants&) = delete;
  drawn_constants& operator=(const drawn_constants&) = delete;
  ~drawn_constants();

 private:
  constant_values before_;
};

/// Returns the value of the constant in this run. It is never above `usual`.
[[nodiscard]] std::uint64_t drawn(constant which, std::uint64_t usual);

#else

[[nodiscard]] constexpr std::uint64_t drawn(constant /*which*/, std::uint64_t usual) {
  return usual;
}

#endif

}  // namespace atomix
