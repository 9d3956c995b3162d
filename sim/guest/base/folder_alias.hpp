// SPDX-License-Identifier: Apache-2.0
/// \file Gives the user's folder and the folders above it paths that are the same on each host.
///
/// /up6/up5/up4/up3/up2/up1/up0 is the folder, /up6/up5/up4/up3/up2/up1 its parent, and so on. So
/// ".." works also in a program that resolves it without asking the kernel.
#pragma once

#include "sim/guest/base/root_path.hpp"

#include <string>
#include <string_view>

namespace atomix::guest {

inline constexpr const char* top_of_alias = "/up6";
inline constexpr const char* alias_of_folder = "/up6/up5/up4/up3/up2/up1/up0";

/// Returns the path on the host. Requires: `path` is within `top_of_alias`.
[[nodiscard]] inline std::string path_behind_alias(std::string_view path, std::string folder) {
  std::string level = alias_of_folder;
  while (!is_within(path, level)) {
    level = parent_of(level);
    folder = parent_of(folder);
  }
  return path == level ? folder : child_of(folder, path.substr(level.size() + 1));
}

}  // namespace atomix::guest
