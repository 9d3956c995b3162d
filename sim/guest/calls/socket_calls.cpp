// SPDX-License-Identifier: Apache-2.0
// The system calls for pairs of sockets. No socket has an address.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/files/socket_pair.hpp"
#include "sim/guest/kernel/lifecycle.hpp"

#include <absl/strings/str_cat.h>
#include <sys/socket.h>

#include <array>
#include <memory>

namespace atomix::guest {

namespace {

word open_socket_pair(thread& t, int family, int type, int /*protocol*/, address descriptors) {
  if (family != AF_UNIX || (type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) != SOCK_STREAM)
    refuse_variant(t, "socketpair of other than streams");
  const pipe_ends there = make_pipe(0, ++t.node.last_number);
  const pipe_ends back = make_pipe(0, ++t.node.last_number);
  const auto add = [&t, type](const pipe_ends& in, const pipe_ends& out) {
    return add_descriptor(
        *t.owner, std::make_shared<paired_socket>(type & O_NONBLOCK, in.reader, out.writer), type);
  };
  t.real->put(descriptors, std::array{add(back, there), add(there, back)});
  return 0;
}

paired_socket& socket_at(const thread& t, int descriptor) {
  auto* const found = dynamic_cast<paired_socket*>(t.file(descriptor).get());
  require(found != nullptr, ENOTSOCK);
  return *found;
}

word shut_down(thread& t, int descriptor, int how) {
  paired_socket& socket = socket_at(t, descriptor);
  if (how != SHUT_WR) refuse_variant(t, "shutdown for reading");
  socket.end_writing();
  return 0;
}

word tell_address(thread& t, int descriptor, address to, address size) {
  socket_at(t, descriptor);
  t.real->put(to, sa_family_t{AF_UNIX});
  t.real->put(size, socklen_t{sizeof(sa_family_t)});
  return 0;
}

word tell_option(thread& t, int descriptor, int level, int option, address to) {
  socket_at(t, descriptor);
  if (level != SOL_SOCKET || (option != SO_TYPE && option != SO_ERROR))
    refuse_variant(t, absl::StrCat("getsockopt with option ", option), ENOPROTOOPT);
  t.real->put(to, option == SO_TYPE ? int{SOCK_STREAM} : 0);
  t.real->put(t.argument(4), socklen_t{sizeof(int)});
  return 0;
}

// The first arguments are those of `read` and `write`.
template <long plain_call>
word transfer_plainly(thread& t, int descriptor, address /*bytes*/, word /*size*/, int flags) {
  const int harmless =
      MSG_NOSIGNAL | ((socket_at(t, descriptor).flags() & O_NONBLOCK) != 0 ? MSG_DONTWAIT : 0);
  if ((flags & ~harmless) != 0 || t.argument(4) != 0)
    refuse_variant(t, "flags or addresses of sendto and recvfrom");
  return call_table::of_linux().find(plain_call)->handle(t);
}

}  // namespace

void add_socket_calls(call_table& table) {
  table.add(SYS_socketpair, open_socket_pair);
  table.add(SYS_shutdown, shut_down);
  table.add(SYS_getsockname, tell_address);
  table.add(SYS_getpeername, tell_address);
  table.add(SYS_getsockopt, tell_option);
  table.add(SYS_sendto, transfer_plainly<SYS_write>);
  table.add(SYS_recvfrom, transfer_plainly<SYS_read>);
}

}  // namespace atomix::guest
