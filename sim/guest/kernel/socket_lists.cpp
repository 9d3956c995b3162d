// SPDX-License-Identifier: Apache-2.0
// The files of /proc/net that list sockets.
#include "sim/guest/kernel/invented_file.hpp"

#include <absl/strings/str_format.h>
#include <netinet/tcp.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

namespace {

// Linux prints an address as words of 32 bits, in the byte order of the processor.
std::string text_of_place(const ip_port& place) {
  std::string digits;
  for (std::string_view rest = place.ip.bytes(); !rest.empty(); rest.remove_prefix(4))
    absl::StrAppendFormat(&digits, "%08X", plain_from<std::uint32_t>(rest));
  return absl::StrFormat("%s:%04X", digits, place.port);
}

std::string text_of_sockets(const ip_stack& network, bool is_tcp, bool is_v6) {
  std::string lines =
      "sl local_address rem_address st tx_queue rx_queue tr tm->when retrnsmt uid timeout inode\n";
  const int without_peer = is_tcp ? TCP_LISTEN : TCP_CLOSE;
  int position = 0;
  for (const listed_socket& each : is_tcp ? network.tcp_sockets() : network.udp_sockets()) {
    if (each.local.ip.is_v6() != is_v6) continue;
    absl::StrAppendFormat(
        &lines,
        "%4d: %s %s %02X 00000000:00000000 00:00000000 00000000 %5d 0 %d 1 0%s\n",
        position++,
        text_of_place(each.local),
        text_of_place(each.remote.value_or(ip_port{ip_address::any(is_v6)})),
        each.remote ? int{TCP_ESTABLISHED} : without_peer,
        guest_user,
        each.inode,
        is_tcp ? "" : " 0");
  }
  return lines;
}

}  // namespace

void add_socket_lists(const node_state& node, invented_files& all) {
  for (const std::string name : {"tcp", "tcp6", "udp", "udp6"}) {
    const bool is_tcp = name.starts_with("tcp");
    const std::string path = "/proc/net/" + name;
    all[path] = invented_file::made_by(path, [&node, is_tcp, is_v6 = name.ends_with('6')] {
      return text_of_sockets(*node.setup.network, is_tcp, is_v6);
    });
  }
}

}  // namespace atomix::guest
