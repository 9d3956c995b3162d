// SPDX-License-Identifier: Apache-2.0
/// \file What watchers and long lists cost the writers of a store.
#pragma once

#include "tools/cli/bench/load.hpp"

namespace atomix::tools {

struct store_load_options {
  std::uint64_t watchers = 10'000;
  std::uint64_t listed_keys = 1'000'000;
};

/// Runs the writes of `load` on a map, and then on a store: alone, beside watchers of other keys,
/// and while `other` lists a large range again and again. `report` gets each result.
[[nodiscard]] absl::Status measure_store(
    const std::vector<client>& writers,
    const client& other,
    load_options load,
    const store_load_options& options,
    const std::function<void(const char* name, const load_result&)>& report);

}  // namespace atomix::tools
