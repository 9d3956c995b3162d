// SPDX-License-Identifier: Apache-2.0
/// \file How much of the log a snapshot of another member covers. Its index alone does not say
/// that, because entries differ in size.
#pragma once

#include "raft/base/ids.hpp"

#include <cstdint>
#include <iterator>
#include <map>

namespace atomix::actors {

/// Samples of how many bytes of the log had been applied at an index.
class applied_bytes {
 public:
  /// Keeps a sample if it is `step` bytes after the last one.
  void note(index_t applied, std::uint64_t bytes, std::uint64_t step) {
    const bool is_due = samples_.empty() || bytes >= samples_.rbegin()->second + step;
    if (is_due && samples_.size() < samples_max) samples_.emplace(applied, bytes);
  }

  /// Returns a lower bound for the bytes of the log that this snapshot covers.
  [[nodiscard]] std::uint64_t covered_by(index_t snapshot) const {
    const auto later = samples_.upper_bound(snapshot);
    return later == samples_.begin() ? 0 : std::prev(later)->second;
  }

  void forget_upto(index_t snapshot) {
    samples_.erase(samples_.begin(), samples_.upper_bound(snapshot));
  }

 private:
  static constexpr std::size_t samples_max = 128;

  std::map<index_t, std::uint64_t> samples_;
};

}  // namespace atomix::actors
