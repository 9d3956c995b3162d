// SPDX-License-Identifier: Apache-2.0
/// \file Keeps a log readable when the same thing goes wrong many times a second.
#pragma once

#include "actors/base/world.hpp"

#include <caf/fwd.hpp>

#include <chrono>

namespace atomix::actors {

inline constexpr std::chrono::seconds gathering_time{10};

/// A log that passes each warning on at once when it is new, and after that one line per
/// `gathering_time` for all that are like it: the last of them, with their number. Warnings are
/// alike if they differ in numbers only, such as ports; addresses and host names count. Everything
/// else is passed on as it comes. Whatever a sentence quotes, it stays on one line (see `escaped`).
/// A null `log` gives a null result.
[[nodiscard]] log_sink gather_repeated_warnings(caf::actor_system& system, log_sink log);

}  // namespace atomix::actors
