// SPDX-License-Identifier: Apache-2.0
/// \file Which changes a sync makes durable.
#pragma once

#include <cstdint>

namespace atomix::sim {

/// By default a sync covers all earlier changes of its file or directory.
struct sync_scope {
  static constexpr std::uint64_t no_limit = ~std::uint64_t{0};

  std::uint64_t last_change = no_limit;  ///< a result of `disk::last_change`
  std::uint64_t begin = 0;               ///< the range of bytes in a file
  std::uint64_t end = no_limit;

  [[nodiscard]] bool is_whole_file() const { return begin == 0 && end == no_limit; }
};

}  // namespace atomix::sim
