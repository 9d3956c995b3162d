// SPDX-License-Identifier: Apache-2.0
// Ports that closed connections hold, and file locks that wait for each other.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <array>
#include <cstdlib>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {
namespace {

int socket_that(int reuses_address) {
  const int made = socket(AF_INET, SOCK_STREAM, 0);
  if (made < 0) std::abort();
  setsockopt(made, SOL_SOCKET, SO_REUSEADDR, &reuses_address, sizeof reuses_address);
  return made;
}

void bind_after_close(int reuses_address, bool server_closes_first) {
  sockaddr_in place{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
  auto* const name = reinterpret_cast<sockaddr*>(&place);
  socklen_t size = sizeof place;
  const int listener = socket_that(reuses_address);
  SHOW(bind(listener, name, size) + listen(listener, 1) + getsockname(listener, name, &size));
  const int client = socket_that(0);
  SHOW(connect(client, name, size));
  const int server = accept(listener, nullptr, nullptr);
  char none = 0;
  close(server_closes_first ? server : client);
  SHOW(read(server_closes_first ? client : server, &none, 1));
  close(server_closes_first ? client : server);
  close(listener);
  // Only the last acknowledgement frees the port of a server that has closed second.
  const int next = socket_that(0);
  int result = bind(next, name, size);
  for (int tries = 0; result != 0 && !server_closes_first && tries < 1'000'000; ++tries)
    result = bind(next, name, size);
  SHOW(result);
  SHOW(bind(socket_that(1), name, size));
}

int lock_byte(int file, off_t at) {
  const struct flock range{F_WRLCK, SEEK_SET, at, 1, 0};
  return fcntl(file, F_SETLKW, &range) == 0 ? 0 : errno;
}

}  // namespace

void use_closed_ports() {
  bind_after_close(0, true);
  bind_after_close(1, true);
  bind_after_close(0, false);
  const int other = socket_that(0);
  std::array<char, 16> algorithm{};
  socklen_t size = algorithm.size();
  SHOW(setsockopt(other, IPPROTO_TCP, TCP_CONGESTION, "none", 4));
  SHOW(setsockopt(other, IPPROTO_TCP, TCP_CONGESTION, "reno", 4));
  SHOW(getsockopt(other, IPPROTO_TCP, TCP_CONGESTION, algorithm.data(), &size));
  std::puts(algorithm.data());
}

// Whoever closes the cycle gets the error, and then frees the other one.
void use_lock_cycles() {
  const int file = open("locked", O_RDWR | O_CREAT, 0600);
  std::array<int, 2> ready{};
  char signal = 0;
  SHOW(pipe(ready.data()));
  SHOW(lock_byte(file, 0));
  const pid_t child = start_child([&] {
    lock_byte(file, 1);
    write(ready[1], "x", 1);
    _exit(lock_byte(file, 0));
  });
  SHOW(read(ready[0], &signal, 1));
  const int own_error = lock_byte(file, 1);
  SHOW(close(file));
  const int status = status_of(child);
  SHOW(WIFEXITED(status));
  SHOW(own_error + WEXITSTATUS(status) == EDEADLK);
}

}  // namespace guest_program
