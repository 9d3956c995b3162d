// SPDX-License-Identifier: Apache-2.0
/// \file The applier's part of a member's status.
#pragma once

#include "actors/applier/log_applier.hpp"

namespace atomix::actors {

/// Reads machines directly: their actors run on the applier's thread.
[[nodiscard]] applier_view view_of(const log_applier& state, const view_request& wanted);
/// Returns the members of a group, the holder or leader, or the sessions of the summary. Only group
/// members have names, which point into the machine.
[[nodiscard]] std::vector<resources::holder_view::member> holders_of(
    const resources::machine_host& host);

}  // namespace atomix::actors
