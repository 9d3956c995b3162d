// SPDX-License-Identifier: Apache-2.0
/// \file The release that brought each feature.
#pragma once

#include <set>
#include <string>

namespace atomix::actors {

/// Returns the oldest release that has all of `features`, such as "0.7.0". Features of users' types
/// do not count.
[[nodiscard]] std::string oldest_release_with(const std::set<std::string>& features);

}  // namespace atomix::actors
