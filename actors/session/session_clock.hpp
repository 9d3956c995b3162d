// SPDX-License-Identifier: Apache-2.0
/// \file The timer that reports a session's losses when its event loop does not.
#pragma once

#include "actors/session/session_options.hpp"

#include "resources/handle/alarm_clock.hpp"

#include <memory>

namespace atomix::actors {

/// Adapts `timer` to the threads on which the session's callbacks may run. Returns null if `timer`
/// is null.
[[nodiscard]] std::shared_ptr<alarm_clock> clock_for_session(
    std::shared_ptr<alarm_clock> timer, const session_options& options);

}  // namespace atomix::actors
