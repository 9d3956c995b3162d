// SPDX-License-Identifier: Apache-2.0
/// \file What the styles of aiming have gained, for what they have cost.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace atomix::testing {

enum class aiming_style : std::uint8_t {
  ordinary_faults,
  holds_at_system_calls,
  holds_at_instructions,
  crashes_at_files,
  faults_at_lines,
  hunt_of_members,
};

inline constexpr std::size_t aiming_style_count = 6;

class style_gains {
 public:
  /// Counts a run.
  void add(aiming_style style, bool has_shown_something_new, std::uint64_t cost);
  /// Returns 16 for a style that gains as much for its cost as all do together. The result is from
  /// 4 to 64, because a style that shows nothing new may still find a bug.
  [[nodiscard]] std::uint64_t weight_of(aiming_style style) const;

 private:
  struct sums {
    std::uint64_t gains = 0;
    std::uint64_t cost = 0;
  };

  std::array<sums, aiming_style_count> by_style_{};
  sums all_;
};

}  // namespace atomix::testing
