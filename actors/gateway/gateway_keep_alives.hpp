// SPDX-License-Identifier: Apache-2.0
/// \file Signs of life of many sessions go into the log together: a thousand idle clients cost an
/// entry a second. What was gathered is lost with its leader.
#pragma once

#include "actors/gateway/gateway_requests.hpp"

#include <string>

namespace atomix::actors {

/// True: the keep-alive in `entry` goes into the log with others, within a fifth of its session's
/// timeout. False: it must go at once, and alone.
[[nodiscard]] bool gather(
    gateway_self self, session_id session, attachment& a, const std::string& entry);
/// If they are due.
void propose_gathered(gateway_self self);

}  // namespace atomix::actors
