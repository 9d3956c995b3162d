// SPDX-License-Identifier: Apache-2.0
/// \file The names of hosts.
#pragma once

#include <string>
#include <vector>

namespace atomix::sim {

/// Returns "n1", "n2", ... for the prefix "n".
[[nodiscard]] inline std::vector<std::string> numbered_names(
    const char* prefix, std::size_t count) {
  std::vector<std::string> names;
  names.reserve(count);
  for (std::size_t i = 0; i < count; ++i)
    names.push_back(prefix + std::to_string(i + 1));
  return names;
}

}  // namespace atomix::sim
