// SPDX-License-Identifier: Apache-2.0
// What the programs with sockets share.
#pragma once

#include <poll.h>
#include <sys/socket.h>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {

/// Waits for `awaited`, unless that is 0. Returns all events.
inline int events_after(int socket, short awaited) {
  pollfd first{socket, awaited, 0};
  poll(&first, 1, awaited == 0 ? 0 : 5'000);
  pollfd all{socket, POLLIN | POLLOUT | POLLRDHUP, 0};
  poll(&all, 1, 0);
  return all.revents;
}

inline int option_of(int socket, int level, int name) {
  int value = 0;
  socklen_t size = sizeof value;
  return getsockopt(socket, level, name, &value, &size) == 0 ? value : -1;
}

}  // namespace guest_program
