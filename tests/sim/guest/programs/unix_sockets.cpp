// SPDX-License-Identifier: Apache-2.0
// Unix sockets.
#include <sys/stat.h>
#include <sys/un.h>

#include <array>

#include "tests/sim/guest/programs/sockets.hpp"

// NOLINTBEGIN(clang-analyzer-unix.StdCLibraryFunctions): each error is shown, also EBADF
namespace guest_program {
namespace {

int with_path(int (*call)(int, const sockaddr*, socklen_t), int socket, const std::string& path) {
  sockaddr_un name{AF_UNIX, {}};
  path.copy(name.sun_path, path.size());
  return call(socket, reinterpret_cast<sockaddr*>(&name), static_cast<socklen_t>(2 + path.size()));
}

long size_of_name(int (*call)(int, sockaddr*, socklen_t*), int socket) {
  sockaddr_un name{};
  socklen_t size = sizeof name;
  return call(socket, reinterpret_cast<sockaddr*>(&name), &size) == 0 ? long{size} : -1;
}

void use_paths() {
  const int listener = socket(AF_UNIX, SOCK_STREAM, 0);
  const int client = socket(AF_UNIX, SOCK_STREAM, 0);
  struct stat facts{};
  SHOW(with_path(connect, client, "s"));
  SHOW(listen(listener, 1));
  SHOW(with_path(bind, listener, "s") + chmod("s", 0700) + stat("s", &facts));
  SHOW(facts.st_mode);
  SHOW(open("s", O_RDONLY));
  SHOW(with_path(bind, client, "s"));
  SHOW(with_path(connect, client, "s"));
  SHOW(with_path(connect, socket(AF_UNIX, SOCK_DGRAM, 0), "s"));
  SHOW(listen(listener, 0) + rename("s", "moved"));
  SHOW(with_path(connect, client, "moved"));
  SHOW(with_path(connect, socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0), "moved"));
  SHOW(write(client, "early", 5) + events_after(listener, POLLIN));
  const int server = accept(listener, nullptr, nullptr);
  SHOW(size_of_name(getpeername, client) * 100 + size_of_name(getpeername, server));
  SHOW(option_of(server, SOL_SOCKET, SO_PEERCRED) == getpid());
  SHOW(close(server) + events_after(client, POLLHUP));
  char byte = 0;
  SHOW(read(client, &byte, 1));
  SHOW(read(client, &byte, 1));
  const int pending = socket(AF_UNIX, SOCK_STREAM, 0);
  SHOW(with_path(connect, pending, "moved"));
  SHOW(close(listener) + with_path(connect, socket(AF_UNIX, SOCK_STREAM, 0), "moved"));
  SHOW(read(pending, &byte, 1));
  const std::string abstract = std::string(1, '\0') + "guest_program" + std::to_string(getpid());
  const std::array ends{socket(AF_UNIX, SOCK_DGRAM, 0), socket(AF_UNIX, SOCK_DGRAM, 0)};
  SHOW(with_path(bind, ends[0], abstract));
  SHOW(with_path(bind, ends[1], abstract));
  SHOW(with_path(connect, ends[1], abstract) + write(ends[1], "x", 1));
  SHOW(close(ends[0]) + write(ends[1], "x", 1));
}

struct message_with_file {
  std::array<char, 9> bytes{};
  iovec part{bytes.data(), bytes.size()};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control{};
  msghdr header{nullptr, 0, &part, 1, control.data(), control.size(), 0};
};

void pass_descriptor(int type) {
  std::array<int, 2> pair{};
  std::array<int, 2> pipe_ends{};
  SHOW(socketpair(AF_UNIX, type, 0, pair.data()) + pipe(pipe_ends.data()));
  message_with_file sent;
  cmsghdr* const head = CMSG_FIRSTHDR(&sent.header);
  head->cmsg_len = CMSG_LEN(sizeof(int));
  head->cmsg_level = SOL_SOCKET;
  head->cmsg_type = SCM_RIGHTS;
  std::memcpy(CMSG_DATA(head), &pipe_ends[1], sizeof(int));
  sent.part.iov_len = 2;
  SHOW(sendmsg(pair[0], &sent.header, 0) + close(pipe_ends[1]));
  SHOW(write(pair[0], "abc", 3) + write(pair[0], "d", 1));
  message_with_file taken;
  SHOW(recvmsg(pair[1], &taken.header, MSG_CMSG_CLOEXEC));
  int passed = -1;
  std::memcpy(&passed, taken.control.data() + sizeof(cmsghdr), sizeof passed);
  SHOW(taken.header.msg_controllen);
  SHOW(fcntl(passed, F_GETFD) + write(passed, "xy", 2) + close(passed));
  SHOW(read(pipe_ends[0], taken.bytes.data(), 9));
  SHOW(read(pipe_ends[0], taken.bytes.data(), 9));
  SHOW(read(pair[1], taken.bytes.data(), 9));
  SHOW(close(pair[0]) + events_after(pair[1], 0));
}

}  // namespace

void use_unix_sockets() {
  use_paths();
  for (const int type : {SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET})
    pass_descriptor(type);
}

}  // namespace guest_program
// NOLINTEND(clang-analyzer-unix.StdCLibraryFunctions)
