// SPDX-License-Identifier: Apache-2.0
// The system calls that open, connect, question and shut down sockets.
#include "sim/guest/calls/socket_arguments.hpp"
#include "sim/guest/calls/transfers.hpp"
#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/sockets/interfaces.hpp"
#include "sim/guest/sockets/ip_socket.hpp"
#include "sim/guest/sockets/route_socket.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <linux/netlink.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

constexpr int flags_of_type = SOCK_NONBLOCK | SOCK_CLOEXEC;

int add_socket(thread& t, std::shared_ptr<socket_file> socket, int flags) {
  socket->set_flags(flags & SOCK_NONBLOCK);
  return add_descriptor(*t.owner, std::move(socket), flags);
}

std::shared_ptr<unix_socket> make_unix_socket(thread& t, int type) {
  require(type == SOCK_STREAM || type == SOCK_DGRAM || type == SOCK_SEQPACKET, ESOCKTNOSUPPORT);
  return std::make_shared<unix_socket>(
      socket_kind{AF_UNIX, type, 0, ++t.node.last_number},
      t.node.socket_names,
      ucred{t.owner->id, t.owner->who.user.effective, t.owner->who.group.effective});
}

// Linux gives the first netlink socket of a process the id of that, and others a negative number.
std::uint32_t free_netlink_port(const process& owner, std::uint64_t inode) {
  const bool has_one = std::ranges::any_of(owner.files.all(), [](const auto& each) {
    const auto* const socket = dynamic_cast<const socket_file*>(each.second.file.get());
    return socket != nullptr && socket->kind().family == AF_NETLINK;
  });
  return has_one ? ~static_cast<std::uint32_t>(4'096 + inode)
                 : static_cast<std::uint32_t>(owner.id);
}

std::shared_ptr<socket_file> make_socket(thread& t, int family, int type, int protocol) {
  if (family == AF_UNIX) return make_unix_socket(t, type);
  ip_stack& stack = *t.node.setup.network;
  socket_kind kind{family, type, protocol, ++t.node.last_number};
  if (family == AF_NETLINK && protocol == NETLINK_ROUTE) {
    require(type == SOCK_RAW || type == SOCK_DGRAM, ESOCKTNOSUPPORT);
    return make_route_socket(kind, stack.addresses(), free_netlink_port(*t.owner, kind.number));
  }
  if (family != AF_INET && family != AF_INET6)
    refuse_variant(t, absl::StrCat("socket of family ", family), EAFNOSUPPORT);
  kind.protocol = type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  // Many kernels lack it, and each listener of Go asks for it.
  if (protocol == IPPROTO_MPTCP) throw call_error{EPROTONOSUPPORT};
  if ((type != SOCK_STREAM && type != SOCK_DGRAM) || (protocol != 0 && protocol != kind.protocol))
    refuse_variant(t, absl::StrCat("socket of protocol ", protocol), EPROTONOSUPPORT);
  if (type == SOCK_DGRAM) return make_udp_socket(kind, stack);
  std::shared_ptr<socket_file> made = make_tcp_socket(kind, stack);
  if (const kernel_rules& rules = t.node.setup.rules; rules.send_buffer_bytes != 0) {
    socket_options all = made->options();
    all.set_buffers(rules.send_buffer_bytes, rules.receive_buffer_bytes);
    made->set_options(all);
  }
  return made;
}

word sys_socket(thread& t, int family, int type, int protocol) {
  return add_socket(t, make_socket(t, family, type & ~flags_of_type, protocol), type);
}

word sys_socketpair(thread& t, int family, int type, int /*protocol*/, address descriptors) {
  require(family == AF_UNIX, EOPNOTSUPP);
  const auto one = make_unix_socket(t, type & ~flags_of_type);
  const auto other = make_unix_socket(t, type & ~flags_of_type);
  one->pair_with(*other);
  t.real->put(descriptors, std::array{add_socket(t, one, type), add_socket(t, other, type)});
  return 0;
}

word sys_bind(thread& t, int descriptor, address name, int size) {
  const std::shared_ptr<socket_file> socket = socket_at(t, descriptor);
  socket->bind(name_at(t, *socket, name, size, name_use::to_bind));
  return 0;
}

word sys_listen(thread& t, int descriptor, unsigned backlog) {
  socket_at(t, descriptor)->listen(std::min(backlog, unsigned{SOMAXCONN}));
  return 0;
}

word sys_accept4(thread& t, int descriptor, address name, address size, int flags) {
  require((flags & ~flags_of_type) == 0, EINVAL);
  const std::shared_ptr<socket_file> listener = socket_at(t, descriptor);
  const auto attempt = [=, &t, number = ++t.node.last_number]() -> std::optional<word> {
    require(
        to_size(t.owner->files.lowest_free(0)) < t.owner->limits[RLIMIT_NOFILE].rlim_cur, EMFILE);
    const std::shared_ptr<socket_file> accepted = listener->accept(number);
    if (accepted == nullptr) return std::nullopt;
    put_name(t, *accepted->peer_name(), name, size);
    return add_socket(t, accepted, flags);
  };
  return wait_for(t, call_on(t, *listener, true, 0, attempt));
}

word sys_connect(thread& t, int descriptor, address name, int size) {
  const std::shared_ptr<socket_file> socket = socket_at(t, descriptor);
  const socket_name to = name_at(t, *socket, name, size, name_use::to_reach);
  const int first = socket->connect(to);
  if (first == 0 || (socket->flags() & O_NONBLOCK) != 0) return -first;
  waiting_call call = call_on(t, *socket, false, 0, [socket, to] {
    return socket->connect(to) == 0 ? std::optional<word>{0} : std::nullopt;
  });
  call.at_deadline = -first;
  return wait_for(t, std::move(call));
}

word sys_shutdown(thread& t, int descriptor, unsigned how) {
  const std::shared_ptr<socket_file> socket = socket_at(t, descriptor);
  require(how <= SHUT_RDWR, EINVAL);
  socket->shut_down(how != SHUT_WR, how != SHUT_RD);
  return 0;
}

word sys_getsockname(thread& t, int descriptor, address to, address size) {
  put_name(t, socket_at(t, descriptor)->own_name(), to, size);
  return 0;
}

bool is_broken(const socket_file& socket) {
  return (socket.events() & POLLHUP) != 0 && socket.kind().protocol == IPPROTO_TCP;
}

word sys_getpeername(thread& t, int descriptor, address to, address size) {
  const std::shared_ptr<socket_file> socket = socket_at(t, descriptor);
  require(socket->peer_name() && !is_broken(*socket), ENOTCONN);
  put_name(t, *socket->peer_name(), to, size);
  return 0;
}

// --- Options

void require_known(thread& t, int level, int name) {
  if (!socket_options::is_known(level, name)) {
    refuse_variant(
        t, absl::StrCat("socket option (level ", level, ", number ", name, ")"), ENOPROTOOPT);
  }
}

word sys_setsockopt(thread& t, int descriptor, int level, int name, address from) {
  const std::shared_ptr<socket_file> socket = socket_at(t, descriptor);
  require_known(t, level, name);
  socket_options all = socket->options();
  all.set(level, name, t.real->read(from, std::clamp(static_cast<int>(t.argument(4)), 0, 64)));
  socket->set_options(all);
  return 0;
}

std::string facts_of_tcp(const socket_file& socket) {
  tcp_info facts{};
  facts.tcpi_snd_mss = facts.tcpi_rcv_mss =
      static_cast<std::uint32_t>(socket.options().number(IPPROTO_TCP, TCP_MAXSEG));
  facts.tcpi_state = socket.is_listening()                ? TCP_LISTEN
                     : is_broken(socket)                  ? TCP_CLOSE
                     : !socket.peer_name()                ? TCP_SYN_SENT
                     : (socket.events() & POLLRDHUP) != 0 ? TCP_CLOSE_WAIT
                                                          : TCP_ESTABLISHED;
  return std::string{bytes_of(facts)};
}

std::string value_of_option(thread& t, socket_file& socket, int level, int name) {
  const socket_kind& kind = socket.kind();
  const std::map<int, int> facts{
      {SO_TYPE, kind.type},
      {SO_DOMAIN, kind.family},
      {SO_PROTOCOL, kind.protocol},
      {SO_ACCEPTCONN, socket.is_listening() ? 1 : 0}};
  if (level == SOL_SOCKET && facts.contains(name)) return std::string{bytes_of(facts.at(name))};
  if (level == SOL_SOCKET && name == SO_ERROR) return std::string{bytes_of(socket.take_error())};
  const auto* const local = dynamic_cast<const unix_socket*>(&socket);
  if (level == SOL_SOCKET && name == SO_PEERCRED && local != nullptr)
    return std::string{bytes_of(local->creator_of_peer())};
  if (level == IPPROTO_TCP && name == TCP_INFO && kind.protocol == IPPROTO_TCP)
    return facts_of_tcp(socket);
  if ((level == IPPROTO_IP && name == IP_MTU)
      || (level == IPPROTO_IPV6 && name == IPV6_MTU && kind.family == AF_INET6))
    return std::string{bytes_of(socket.path_mtu())};
  require_known(t, level, name);
  return socket.options().get(level, name);
}

word sys_getsockopt(thread& t, int descriptor, int level, int name, address to) {
  const std::string value = value_of_option(t, *socket_at(t, descriptor), level, name);
  const address size = t.argument(4);
  put_name(t, value.substr(0, to_size(t.real->get<int>(size))), to, size);
  return 0;
}

void tell_interfaces(const thread& t, address argument) {
  const std::vector<ifreq> all = list_interfaces(t.node.setup.network->addresses());
  auto list = t.real->get<ifconf>(argument);
  const auto to = reinterpret_cast<address>(list.ifc_buf);
  const std::size_t room = to == 0 ? all.size() : to_size(list.ifc_len) / sizeof(ifreq);
  list.ifc_len = static_cast<int>(std::min(room, all.size()) * sizeof(ifreq));
  if (to != 0)
    t.real->write(to, {reinterpret_cast<const char*>(all.data()), to_size(list.ifc_len)});
  t.real->put(argument, list);
}

}  // namespace

word control_socket(thread& t, int descriptor, unsigned request, address argument) {
  if (request == SIOCOUTQ) {
    t.real->put(argument, static_cast<int>(socket_at(t, descriptor)->unsent_bytes()));
  } else if (request == SIOCGIFCONF) {
    tell_interfaces(t, argument);
  } else {
    constexpr unsigned group_of_sockets = SIOCGIFNAME >> 8U;
    require(request >> 8U == group_of_sockets, ENOTTY);
    if ((request < SIOCGIFNAME || request > SIOCGIFINDEX) && request != SIOCGIFTXQLEN)
      refuse_variant(t, absl::StrFormat("ioctl(%#x)", request), ENOTTY);
    t.real->put(
        argument,
        ask_interface(t.node.setup.network->addresses(), request, t.real->get<ifreq>(argument)));
  }
  return 0;
}

void add_socket_calls(call_table& table) {
  table.add(SYS_socket, sys_socket);
  table.add(SYS_socketpair, sys_socketpair);
  table.add(SYS_bind, sys_bind);
  table.add(SYS_listen, sys_listen);
  table.add(SYS_accept4, sys_accept4);
  table.add(
      SYS_accept, +[](thread& t, int descriptor, address name, address size) {
        return sys_accept4(t, descriptor, name, size, 0);
      });
  table.add(SYS_connect, sys_connect);
  table.add(SYS_shutdown, sys_shutdown);
  table.add(SYS_getsockname, sys_getsockname);
  table.add(SYS_getpeername, sys_getpeername);
  table.add(SYS_setsockopt, sys_setsockopt);
  table.add(SYS_getsockopt, sys_getsockopt);
}

}  // namespace atomix::guest
