// SPDX-License-Identifier: Apache-2.0
/// \file Opening or closing a session takes a round of the cluster. So many are done side by side.
#pragma once

#include "actors/client.hpp"

#include <vector>

namespace atomix::tools {

/// Adds clients until there are `count`. They take turns with the threads of those that are there.
/// Requires: there is one.
[[nodiscard]] absl::Status open_more(std::vector<client>& clients, std::size_t count);
void close_all(std::vector<client>& clients);

}  // namespace atomix::tools
