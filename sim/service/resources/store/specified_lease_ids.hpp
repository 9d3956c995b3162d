// SPDX-License-Identifier: Apache-2.0
/// \file The ids that a store generates for leases, as plainly as possible.
#pragma once

#include "resources/state/state_version.hpp"

#include "raft/base/ids.hpp"

#include <cstdint>

namespace atomix::sim {

class specified_lease_ids {
 public:
  /// `salt` is that of the next command's session.
  void offer(std::uint64_t salt) { offered_ = salt; }
  /// Returns the id of a grant at `index`, if the ids of its earlier attempts are in use.
  [[nodiscard]] std::int64_t candidate(
      index_t index, resources::type_version version, std::uint64_t attempt) {
    constexpr std::uint64_t limit = 1ULL << 53U;
    if (version < 3) return static_cast<std::int64_t>(index.value() + attempt * (limit + 1));
    if (salt_ == 0) salt_ = offered_ % (limit - 1);
    return static_cast<std::int64_t>(
        (salt_ + index.value() + attempt * 5'566'755'282'872'655) % (limit - 1));
  }

 private:
  std::uint64_t offered_ = 0;
  std::uint64_t salt_ = 0;
};

}  // namespace atomix::sim
