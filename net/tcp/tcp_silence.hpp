// SPDX-License-Identifier: Apache-2.0
/// \file Asks the kernel whether the host at the other end of a connection is still reachable,
/// whether or not the process there reads. Internal to the TCP transport.
#pragma once

#include <chrono>

namespace atomix::net {

/// Makes the kernel send a keep-alive probe whenever the connection was idle for `time`.
void probe_when_idle(int socket, std::chrono::seconds time);

/// Whether the other host has yet to acknowledge written data.
[[nodiscard]] bool awaits_acknowledgement(int socket);
/// Whether nothing has arrived for `time`, although the kernel has retransmitted or probed the
/// window. A host whose receive buffer is full still answers, so it is not silent.
[[nodiscard]] bool is_other_machine_silent(int socket, std::chrono::milliseconds time);

}  // namespace atomix::net
