// SPDX-License-Identifier: Apache-2.0
/// \file Which features of the cluster a call needs.
#pragma once

#include "resources/host/machine_registry.hpp"

#include <set>
#include <string>
#include <string_view>

namespace atomix::sim {

/// Returns the features of the type, and of its versions up to the one that added the operation.
[[nodiscard]] std::set<std::string> features_needed_by(
    const resources::machine_registry& machines,
    const std::string& type,
    bool is_query,
    std::string_view operation);

}  // namespace atomix::sim
