// SPDX-License-Identifier: Apache-2.0
/// \file Hashes one slice of the resources, for the comparison of replicas. Pure.
#pragma once

#include "actors/applier/resource_table.hpp"
#include "actors/rules/state_hashes.hpp"

#include <cstddef>

namespace atomix::actors {

/// Takes about as long as hashing `from.bytes` bytes. Requires: no run is in progress.
[[nodiscard]] hashed_slice hash_slice(
    const resource_table& table,
    const resources::directory& names,
    index_t applied,
    slice_start from);

}  // namespace atomix::actors
