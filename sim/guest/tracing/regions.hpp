// SPDX-License-Identifier: Apache-2.0
/// \file The mappings of a real process, as /proc has them.
#pragma once

#include "sim/guest/base/call_error.hpp"

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

namespace atomix::guest {

struct region {
  address begin = 0;
  address end = 0;
  std::string rights;  ///< such as "r-xp"
  word offset = 0;
  std::string file_id;  ///< device and inode; empty without a file
  ino_t inode = 0;
  std::string path;
  std::string flags;  ///< such as " rd mr dc", if they were asked for
};

enum class region_details : std::uint8_t {
  usual,
  with_flags,  ///< slow, because the kernel also counts the pages
};

/// Throws `tracing_error`.
[[nodiscard]] std::vector<region> regions_of(
    pid_t process, region_details details = region_details::usual);

}  // namespace atomix::guest
