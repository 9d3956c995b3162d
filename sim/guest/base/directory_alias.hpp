// SPDX-License-Identifier: Apache-2.0
/// \file Gives the user's directory and the directories above it paths that are the same on each
/// host.
///
/// /up6/up5/up4/up3/up2/up1/up0 is the directory, /up6/up5/up4/up3/up2/up1 its parent, and so on.
/// So
/// ".." works also in a program that resolves it without asking the kernel.
#pragma once

#include "sim/guest/base/root_path.hpp"

#include <string>
#include <string_view>

namespace atomix::guest {

inline constexpr const char* top_of_alias = "/up6";
inline constexpr const char* alias_of_directory = "/up6/up5/up4/up3/up2/up1/up0";

/// Returns the path on the host. Requires: `path` is within `top_of_alias`.
[[nodiscard]] inline std::string path_behind_alias(std::string_view path, std::string directory) {
  std::string level = alias_of_directory;
  while (!is_within(path, level)) {
    level = parent_of(level);
    directory = parent_of(directory);
  }
  return path == level ? directory : child_of(directory, path.substr(level.size() + 1));
}

}  // namespace atomix::guest
