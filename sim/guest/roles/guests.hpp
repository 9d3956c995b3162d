// SPDX-License-Identifier: Apache-2.0
/// \file What runs guests. A build that cannot has the definitions of unsupported.cpp.
#pragma once

#include "actors/program/context.hpp"
#include "sim/guest/settings/role_settings.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <string>
#include <vector>

namespace atomix::guest {

/// Empty if this build can run guests.
[[nodiscard]] std::string why_guests_are_unsupported();
/// See `testing::guest_role::prepare`.
[[nodiscard]] absl::Status prepare_data(
    const role_settings& role, const std::vector<sim::user_node>& nodes, std::size_t node);
/// One life of a node. `role` outlives it.
[[nodiscard]] task<absl::Status> run_guest(context& node, const role_settings& role);

}  // namespace atomix::guest
