// SPDX-License-Identifier: Apache-2.0
/// \file Paths in a directory of the host that serves as the root of guests.
#pragma once

#include <filesystem>
#include <string>

namespace atomix::guest {

/// Returns `path` as guests see it, absolute and without dots and links. Neither ".." nor a link
/// leaves `root`. Parts that do not exist stay as they are. Throws `filesystem_error`.
[[nodiscard]] std::string resolve_in_root(const std::string& root, const std::string& path);

}  // namespace atomix::guest
