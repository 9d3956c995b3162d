// SPDX-License-Identifier: Apache-2.0
/// \file The device numbers of made-up files.
#pragma once

#include "sim/guest/base/root_path.hpp"

#include <cstdint>
#include <string_view>

namespace atomix::guest {

/// /proc and /sys are file systems of their own, and `df` tells those apart by this number.
[[nodiscard]] inline std::uint64_t device_of_invented_file(std::string_view path) {
  if (is_within(path, "/proc")) return 6;
  return is_within(path, "/sys") ? 7 : 5;
}

}  // namespace atomix::guest
