// SPDX-License-Identifier: Apache-2.0
// The system calls that send and receive.
#include "sim/guest/calls/socket_arguments.hpp"
#include "sim/guest/calls/transfers.hpp"
#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/sockets/datagram_controls.hpp"

#include <absl/strings/str_format.h>
#include <netinet/in.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::guest {

namespace {

/// A `msghdr`.
struct message_header {
  address name;
  int name_size;
  address parts;
  word count_of_parts;
  address control;
  word control_size;
  int flags;
};
static_assert(sizeof(message_header) == sizeof(msghdr));

using open_files = std::vector<std::shared_ptr<open_file>>;

void check_flags(thread& t, int flags) {
  constexpr int known = MSG_DONTWAIT | MSG_NOSIGNAL | MSG_PEEK | MSG_WAITALL | MSG_TRUNC | MSG_MORE
                        | MSG_EOR | MSG_CONFIRM | MSG_CMSG_CLOEXEC | MSG_WAITFORONE | MSG_ERRQUEUE;
  if ((flags & ~known) != 0)
    refuse_variant(t, absl::StrFormat("socket flags (%#x)", flags & ~known), EOPNOTSUPP);
}

// --- Sending

envelope controls_to_send(thread& t, const message_header& header) {
  require(header.control_size >= 0 && header.control_size <= 4 * page_bytes, ENOBUFS);
  const std::string control = t.real->read(header.control, header.control_size);
  envelope with;
  for (std::size_t at = 0; at + sizeof(cmsghdr) <= control.size();) {
    const auto head = plain_from<cmsghdr>(std::string_view{control}.substr(at));
    require(head.cmsg_len >= sizeof head && head.cmsg_len <= control.size() - at, EINVAL);
    control_message one{
        head.cmsg_level,
        head.cmsg_type,
        control.substr(at + sizeof head, head.cmsg_len - sizeof head)};
    if (one.level == SOL_SOCKET && one.type == SCM_RIGHTS) {
      for (std::string_view rest = one.bytes; rest.size() >= sizeof(int);
           rest.remove_prefix(sizeof(int)))
        with.files.push_back(t.file(plain_from<int>(rest)));
    } else if (is_datagram_control(one)) {
      with.controls.push_back(std::move(one));
    } else {
      refuse_variant(
          t, absl::StrFormat("control message (level %d, type %d)", one.level, one.type), EINVAL);
    }
    at += CMSG_ALIGN(head.cmsg_len);
  }
  return with;
}

bool is_multicast(const socket_name& name) {
  const auto v4 = plain_from<sockaddr_in>(name.bytes);
  const auto v6 = plain_from<sockaddr_in6>(name.bytes);
  const std::uint32_t number = ntohl(v4.sin_addr.s_addr);
  return v4.sin_family == AF_INET
             ? IN_MULTICAST(number) || (number & 0xffU) == 0xff
             : v6.sin6_family == AF_INET6 && IN6_IS_ADDR_MULTICAST(&v6.sin6_addr);
}

word send_parts(
    thread& t, int descriptor, const message_header& header, const buffers& parts, int flags) {
  check_flags(t, flags);
  const std::shared_ptr<socket_file> socket = socket_at(t, descriptor);
  envelope with = controls_to_send(t, header);
  if (header.name != 0 && header.name_size != 0 && !socket->is_stream())
    with.other = name_at(t, *socket, header.name, header.name_size, name_use::to_reach);
  if (is_multicast(with.other)) refuse_variant(t, "multicast and broadcast", ENETUNREACH);
  auto sink = [socket, with = std::move(with)](std::string_view bytes) mutable {
    const std::optional<word> taken = socket->send(bytes, with);
    if (taken) with.files.clear();
    return taken;
  };
  return write_all(
      t,
      *socket,
      gather(t, parts),
      flags | (socket->is_stream() ? 0 : MSG_NOSIGNAL),
      std::move(sink));
}

word sys_sendto(thread& t, int descriptor, address from, word size, int flags) {
  const message_header header{t.argument(4), static_cast<int>(t.argument(5)), 0, 0, 0, 0, 0};
  return send_parts(t, descriptor, header, {{from, size}}, flags);
}

word sys_sendmsg(thread& t, int descriptor, address at, int flags) {
  const auto header = t.real->get<message_header>(at);
  return send_parts(
      t, descriptor, header, buffers_at(t, header.parts, header.count_of_parts), flags);
}

// --- Receiving

// MSG_WAITALL collects the bytes of a stream, until an error or a signal comes.
word receive_parts(
    thread& t,
    int descriptor,
    const buffers& parts,
    int flags,
    std::function<void(const socket_message&)> tell) {
  check_flags(t, flags);
  const std::shared_ptr<socket_file> socket = socket_at(t, descriptor);
  const word size = size_of(parts);
  const auto whole = std::make_shared<socket_message>();
  const auto finish = [=, &t, tell = std::move(tell)] {
    scatter(t, parts, whole->bytes);
    tell(*whole);
    return (flags & MSG_TRUNC) != 0 ? std::ssize(whole->bytes)
                                    : std::min(size, std::ssize(whole->bytes));
  };
  const int family = socket->kind().family;
  if ((flags & MSG_ERRQUEUE) != 0 && (family == AF_INET || family == AF_INET6)) {
    std::optional<socket_message> error = socket->receive_error();
    if (!error) return -EAGAIN;
    *whole = *std::move(error);
    return std::min(size, finish());
  }
  const bool collects = socket->is_stream() && (flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL;
  waiting_call call = call_on(t, *socket, true, flags, nullptr);
  call.attempt = [=, &t, deadline = call.deadline]() -> std::optional<word> {
    const bool has_some = !whole->bytes.empty();
    if (has_some && socket->bytes_to_read() == 0) {
      const bool is_over = (socket->events() & POLLIN) != 0 || t.node.clock.now() >= deadline;
      return is_over ? std::optional{finish()} : std::nullopt;
    }
    std::optional<socket_message> next =
        socket->receive(size - std::ssize(whole->bytes), (flags & MSG_PEEK) != 0);
    if (!next) return std::nullopt;
    whole->bytes += next->bytes;
    whole->with = std::move(next->with);
    const bool wants_more = collects && !next->bytes.empty() && std::ssize(whole->bytes) < size
                            && whole->with.files.empty() && t.node.clock.now() < deadline;
    return wants_more ? std::nullopt : std::optional{finish()};
  };
  call.interrupt = [=] {
    return whole->bytes.empty() ? -EINTR : finish();
  };
  return wait_for(t, std::move(call));
}

word sys_recvfrom(thread& t, int descriptor, address to, word size, int flags) {
  return receive_parts(t, descriptor, {{to, size}}, flags, [&t](const socket_message& taken) {
    put_name(t, taken.with.other.bytes, t.argument(4), t.argument(5));
  });
}

/// The control messages for a buffer of a guest.
class control_buffer {
 public:
  explicit control_buffer(const message_header& header)
      : size_(header.control == 0 ? 0 : to_size(header.control_size)) {}

  [[nodiscard]] const std::string& bytes() const { return bytes_; }
  [[nodiscard]] bool is_truncated() const { return is_truncated_; }

  /// A message that does not fit is cut.
  void add(const control_message& one) {
    is_truncated_ = is_truncated_ || CMSG_LEN(one.bytes.size()) > room();
    if (room() < sizeof(cmsghdr)) return;
    auto head = plain_from<cmsghdr>({});
    head.cmsg_len = std::min(CMSG_LEN(one.bytes.size()), room());
    head.cmsg_level = one.level;
    head.cmsg_type = one.type;
    bytes_.append(bytes_of(head)).append(one.bytes);
    bytes_.resize(std::min(CMSG_ALIGN(bytes_.size()), size_));
  }
  /// Gives the process descriptors for as many of the files as fit.
  void add_files(process& owner, const open_files& files, int flags) {
    std::string descriptors;
    for (const std::shared_ptr<open_file>& each : files) {
      if (CMSG_LEN(descriptors.size() + sizeof(int)) > room()) {
        is_truncated_ = true;
        break;
      }
      descriptors +=
          bytes_of(add_descriptor(owner, each, (flags & MSG_CMSG_CLOEXEC) != 0 ? O_CLOEXEC : 0));
    }
    if (!descriptors.empty()) add({SOL_SOCKET, SCM_RIGHTS, descriptors});
  }

 private:
  [[nodiscard]] std::size_t room() const { return size_ - bytes_.size(); }

  std::size_t size_;
  std::string bytes_;
  bool is_truncated_ = false;
};

word sys_recvmsg(thread& t, int descriptor, address at, int flags) {
  const auto header = t.real->get<message_header>(at);
  const buffers parts = buffers_at(t, header.parts, header.count_of_parts);
  const auto tell = [=, &t, size = size_of(parts)](const socket_message& taken) {
    control_buffer control{header};
    for (const control_message& each : taken.with.controls)
      control.add(each);
    control.add_files(*t.owner, taken.with.files, flags);
    message_header told = header;
    told.control_size = std::ssize(control.bytes());
    told.flags = (std::ssize(taken.bytes) > size ? MSG_TRUNC : 0)
                 | (control.is_truncated() ? MSG_CTRUNC : 0) | (flags & MSG_ERRQUEUE);
    t.real->write(header.control, control.bytes());
    t.real->put(at, told);
    put_name(t, taken.with.other.bytes, header.name, at + word{offsetof(msghdr, msg_namelen)});
  };
  return receive_parts(t, descriptor, parts, flags, tell);
}

// `sendmmsg` and `recvmmsg` may transfer fewer messages than they get. These transfer one.
template <word (*transfer)(thread&, int, address, int)>
word transfer_first(thread& t, int descriptor, address list, unsigned count, int flags) {
  if (count == 0) return 0;
  const auto count_one = [&t, list](word result) -> word {
    if (result < 0) return result;
    t.real->put(list + word{offsetof(mmsghdr, msg_len)}, static_cast<unsigned>(result));
    return 1;
  };
  const word result = transfer(t, descriptor, list, flags);
  if (result != call_waits) return count_one(result);
  t.waiting->attempt = [count_one, attempt = std::move(t.waiting->attempt)] {
    const std::optional<word> done = attempt();
    return done ? std::optional{count_one(*done)} : std::nullopt;
  };
  return result;
}

}  // namespace

void add_message_calls(call_table& table) {
  table.add(SYS_sendto, sys_sendto);
  table.add(SYS_sendmsg, sys_sendmsg);
  table.add(SYS_sendmmsg, transfer_first<sys_sendmsg>);
  table.add(SYS_recvfrom, sys_recvfrom);
  table.add(SYS_recvmsg, sys_recvmsg);
  table.add(SYS_recvmmsg, transfer_first<sys_recvmsg>);
}

}  // namespace atomix::guest
