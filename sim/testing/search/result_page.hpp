// SPDX-License-Identifier: Apache-2.0
/// \file The page of a search: its groups of failures, and a plot of its places over time.
#pragma once

#include "sim/testing/search.hpp"

#include <string>

namespace atomix::testing {

/// Returns "valid", "invalid" or "unknown".
[[nodiscard]] const char* name_of_verdict(const search_result& r);
/// Returns HTML without scripts. It links to the pages of the groups, below `limits.report`.
[[nodiscard]] std::string page_of_result(const search_result& r, const search_options& limits);

}  // namespace atomix::testing
