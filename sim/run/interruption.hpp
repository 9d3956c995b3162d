// SPDX-License-Identifier: Apache-2.0
/// \file Lets one signal end all runs of a command, which then prints what it has found so far.
#pragma once

#include <span>

namespace atomix::sim {

/// From now on, the first of these signals makes `is_interrupted` true, and starts a timer. If a
/// run hangs inside a step, that timer ends the process with `exit_code`.
void interrupt_at(std::span<const int> signals, int exit_code);

/// Whether the signal has come. Runs then halt unjudged, so their reports must not count as passed.
/// A caller that gets true must come to an end.
[[nodiscard]] bool is_interrupted();

}  // namespace atomix::sim
