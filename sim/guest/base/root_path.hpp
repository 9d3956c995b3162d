// SPDX-License-Identifier: Apache-2.0
/// \file Absolute paths as guests see them, also below a directory of the host that is their root.
#pragma once

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>

namespace atomix::guest {

[[nodiscard]] inline std::string parent_of(const std::string& path) {
  return path.substr(0, std::max<std::size_t>(1, path.rfind('/')));
}

[[nodiscard]] inline std::string child_of(const std::string& directory, std::string_view name) {
  return (directory == "/" ? directory : directory + "/") + std::string{name};
}

/// Whether `path` is `directory`, or inside it.
[[nodiscard]] inline bool is_within(std::string_view path, std::string_view directory) {
  return path.starts_with(directory)
         && (directory == "/" || path.size() == directory.size() || path[directory.size()] == '/');
}

/// Returns `path` as guests see it, absolute and without dots and links. Neither ".." nor a link
/// leaves `root`. Parts that do not exist stay as they are. Throws `filesystem_error`.
[[nodiscard]] std::string resolve_in_root(const std::string& root, const std::string& path);

}  // namespace atomix::guest
