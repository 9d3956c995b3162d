// SPDX-License-Identifier: Apache-2.0
/// \file Whether the machine at the other end of a connection is still there, by what the kernel
/// knows. Whether the process there reads is another question. Internal to the TCP transport.
#pragma once

#include <chrono>

namespace atomix::net {

/// Has the kernel ask the other machine for a sign of life after each such time without one.
void probe_when_idle(int socket, std::chrono::seconds time);

/// The other machine has yet to acknowledge something that was written.
[[nodiscard]] bool awaits_acknowledgement(int socket);
/// Nothing at all has come for `time`, though the kernel has sent the same again or asked for room.
/// A machine that has no room for more answers: its process does not read, but may live.
[[nodiscard]] bool is_other_machine_silent(int socket, std::chrono::milliseconds time);

}  // namespace atomix::net
