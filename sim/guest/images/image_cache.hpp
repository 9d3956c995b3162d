// SPDX-License-Identifier: Apache-2.0
/// \file Where images are kept for the next campaign.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <stdexcept>

namespace atomix::guest {

/// Throws `runtime_error` if the user has no such directory.
[[nodiscard]] inline std::filesystem::path directory_of_cache() {
  using std::filesystem::path;
  const char* const cache = std::getenv("XDG_CACHE_HOME");
  const char* const home = std::getenv("HOME");
  if (cache != nullptr && *cache == '/') return path{cache} / "atomix/images";
  if (home != nullptr && *home == '/') return path{home} / ".cache/atomix/images";
  throw std::runtime_error{"there is no directory to unpack it into: set XDG_CACHE_HOME"};
}

}  // namespace atomix::guest
