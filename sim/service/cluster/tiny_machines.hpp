// SPDX-License-Identifier: Apache-2.0
/// \file The machines of the catalog once more, as types of their own that run with `tiny_limits`.
/// Resources of the usual types keep their usual limits, which their specifications assume.
#pragma once

#include "resources/host/machine_registry.hpp"

#include <string>
#include <string_view>

namespace atomix::sim {

/// Returns the name of the tiny type, such as "tiny queue" for "queue".
[[nodiscard]] std::string tiny_type_of(std::string_view type);
/// Adds a tiny variant of each type that has limits.
[[nodiscard]] resources::machine_registry with_tiny_types(resources::machine_registry machines);

}  // namespace atomix::sim
