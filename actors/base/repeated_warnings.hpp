// SPDX-License-Identifier: Apache-2.0
/// \file Keeps a log readable when the same thing goes wrong many times a second.
#pragma once

#include "actors/base/world.hpp"

#include <caf/fwd.hpp>

#include <chrono>

namespace atomix::actors {

inline constexpr std::chrono::seconds gathering_time{10};

/// Returns a log that limits repeated warnings. A new warning is passed to `log` at once. Similar
/// warnings are then combined into one line per `gathering_time`, with the last text and their
/// count. Warnings are similar if they differ only in numbers that stand alone, such as ports;
/// different IP addresses or host names make them different. Other severities are passed on at
/// once. Each message stays on one line, whatever it quotes (see `escaped`). Returns null if `log`
/// is null.
[[nodiscard]] log_sink gather_repeated_warnings(caf::actor_system& system, log_sink log);

}  // namespace atomix::actors
