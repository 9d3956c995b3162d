// SPDX-License-Identifier: Apache-2.0
/// \file Hashes one slice of the resources, for the comparison of replicas. Pure.
#pragma once

#include "actors/applier/resource_table.hpp"
#include "actors/rules/state_hashes.hpp"

#include <cstddef>
#include <optional>

namespace atomix::actors {

class log_applier;

/// Takes about as long as hashing `from.bytes` bytes. Requires: no run is in progress.
[[nodiscard]] hashed_slice hash_slice(
    const resource_table& table,
    const resources::directory& names,
    index_t applied,
    slice_start from);

/// Hashes the resources as they were after the entry `index`. Returns nothing if they may have
/// changed since. Later entries that change no resource, such as keep-alives, do not matter.
/// Requires: `index` is applied, and no run is in progress.
[[nodiscard]] std::optional<hashed_slice> hash_quiet_slice(
    const log_applier& log, index_t index, const quiet_round& round);

}  // namespace atomix::actors
