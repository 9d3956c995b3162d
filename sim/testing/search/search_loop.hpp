// SPDX-License-Identifier: Apache-2.0
/// \file The loop of a search: draws runs from the atlas, executes them, and learns from them.
#pragma once

#include "sim/testing/campaign/tested_system.hpp"
#include "sim/testing/search.hpp"

namespace atomix::testing {

/// What `search` does, without a look at the environment.
[[nodiscard]] search_result run_search(
    tested_system what, const options& how, const search_options& limits);

}  // namespace atomix::testing
