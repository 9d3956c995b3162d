// SPDX-License-Identifier: Apache-2.0
#include "net/tcp/tcp_silence.hpp"

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>

namespace atomix::net {
namespace {

constexpr int probes = 3;

}  // namespace

// Socket options that are refused only delay the detection, so errors are ignored. TCP_USER_TIMEOUT
// is not used, because it also ends connections to processes that do not read for a while.
void probe_when_idle(int socket, std::chrono::seconds time) {
  const int on = 1;
  const int idle = static_cast<int>(time.count());
  const int interval = std::max(1, idle / 10);
  setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &idle, sizeof idle);
  setsockopt(socket, IPPROTO_TCP, TCP_KEEPINTVL, &interval, sizeof interval);
  setsockopt(socket, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
}

bool awaits_acknowledgement(int socket) {
  int bytes = 0;
  return ioctl(socket, SIOCOUTQ, &bytes) == 0 && bytes > 0;
}

bool is_other_machine_silent(int socket, std::chrono::milliseconds time) {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return false;
  // While the peer's window is zero, the kernel sends probes with backoff and counts the unanswered
  // ones; one may be lost. Otherwise it retransmits.
  const bool room_unanswered = info.tcpi_probes > 1;
  const bool data_unanswered =
      info.tcpi_unacked > 0 && info.tcpi_last_ack_recv > info.tcpi_last_data_sent;
  return (room_unanswered || data_unanswered) && info.tcpi_last_ack_recv >= time.count();
}

}  // namespace atomix::net
