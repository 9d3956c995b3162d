// SPDX-License-Identifier: Apache-2.0
/// \file The loop of a search: draws runs from the atlas, executes them, and learns from them.
#pragma once

#include "sim/testing/campaign/tested_system.hpp"
#include "sim/testing/search.hpp"
#include "sim/testing/shards/shard_file.hpp"

#include <optional>

namespace atomix::testing {

/// What `search` does, without a look at the environment. A shard draws only its own seeds, and
/// keeps its record in `options::directory`. `search_options::runs` counts its own runs.
[[nodiscard]] search_result run_search(
    tested_system what,
    const options& how,
    const search_options& limits,
    const std::optional<shard_identity>& shard = {});

}  // namespace atomix::testing
