// SPDX-License-Identifier: Apache-2.0
/// \file Recognizes a thread that waits for another one in a loop without a system call.
///
/// A timer cannot simply interrupt a thread, because runs would not repeat. But a loop after whose
/// round all registers and all memory are as before has only a few states. The thread is stopped in
/// the same one of them, whenever the timer has come.
#pragma once

#include "sim/guest/tracing/tracee.hpp"

namespace atomix::guest {

/// Runs the thread for some instructions. Returns true if it is in such a loop.
/// Requires: it stands between two instructions, and not in a system call.
[[nodiscard]] bool stop_in_busy_wait(tracee& guest);

/// Runs the thread for some instructions. Returns true if it tries again and again to take a spin
/// lock. Such a loop may count its rounds, and then has no state in which it could be stopped.
/// Requires: as above.
[[nodiscard]] bool spins_at_lock(tracee& guest);

}  // namespace atomix::guest
