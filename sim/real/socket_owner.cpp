// SPDX-License-Identifier: Apache-2.0
#include "sim/real/socket_owner.hpp"

#include <absl/strings/match.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_split.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>
#include <vector>

namespace atomix::sim::real {
namespace {

template <class Body>
struct netlink_message {
  nlmsghdr header;
  Body body;
};

// Asks the kernel for one socket, at a cost that does not grow with the machine's other sockets.
std::optional<std::uint64_t> inode_from_kernel(std::uint16_t from, std::uint16_t to) {
  netlink_message<inet_diag_req_v2> request{};
  request.header.nlmsg_len = sizeof request;
  request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  request.header.nlmsg_flags = NLM_F_REQUEST;
  request.body.sdiag_family = AF_INET;
  request.body.sdiag_protocol = IPPROTO_TCP;
  inet_diag_sockid& id = request.body.id;
  id.idiag_sport = htons(from);
  id.idiag_dport = htons(to);
  id.idiag_src[0] = id.idiag_dst[0] = htonl(INADDR_LOOPBACK);
  id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;

  const int kernel = ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (kernel < 0) return std::nullopt;
  // The answer is there when `send` returns.
  netlink_message<inet_diag_msg> answer{};
  const bool answered = ::send(kernel, &request, sizeof request, 0) > 0
                        && ::recv(kernel, &answer, sizeof answer, MSG_DONTWAIT) > 0;
  ::close(kernel);
  if (!answered || answer.header.nlmsg_type != SOCK_DIAG_BY_FAMILY) return std::nullopt;
  // If there is no such connection, the kernel describes the socket that listens on `from`.
  if (answer.body.id.idiag_dport != id.idiag_dport) return std::nullopt;
  return answer.body.idiag_inode;
}

// Emulators and some sandboxes do not answer the question above.
std::optional<std::uint64_t> inode_from_table(std::uint16_t from, std::uint16_t to) {
  constexpr std::size_t inode_column = 9;
  const std::string local = absl::StrFormat(":%04X", from);
  const std::string remote = absl::StrFormat(":%04X", to);
  std::ifstream table{"/proc/net/tcp"};
  for (std::string line; std::getline(table, line);) {
    const std::vector<std::string> row = absl::StrSplit(line, ' ', absl::SkipEmpty());
    std::uint64_t inode = 0;
    if (row.size() > inode_column && absl::EndsWith(row[1], local) && absl::EndsWith(row[2], remote)
        && absl::SimpleAtoi(row[inode_column], &inode))
      return inode;
  }
  return std::nullopt;
}

bool has_descriptor(pid_t process, const std::string& name) {
  std::error_code error;
  std::filesystem::directory_iterator each{absl::StrCat("/proc/", process, "/fd"), error};
  for (; !error && each != std::filesystem::directory_iterator{}; each.increment(error)) {
    std::error_code closed_meanwhile;
    if (std::filesystem::read_symlink(each->path(), closed_meanwhile) == name) return true;
  }
  return false;
}

}  // namespace

std::optional<std::size_t> owner_of_connection(
    std::uint16_t from, std::uint16_t to, std::span<const pid_t> processes) {
  auto inode = inode_from_kernel(from, to);
  if (!inode) inode = inode_from_table(from, to);
  if (!inode) return std::nullopt;
  const std::string name = absl::StrCat("socket:[", *inode, "]");
  for (std::size_t i = 0; i < processes.size(); ++i)
    if (has_descriptor(processes[i], name)) return i;
  return std::nullopt;
}

}  // namespace atomix::sim::real
