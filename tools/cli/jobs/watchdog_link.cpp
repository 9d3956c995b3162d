// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/jobs/watchdog_link.hpp"

#include "raft/base/check.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

namespace atomix::tools {
namespace {

// The words of the link's own protocol. All others are positive.
constexpr int sign_of_life = 0;
constexpr int stop_follows = -1;

}  // namespace

std::array<int, 2> watchdog_link::connect() {
  std::array<int, 2> ends{};
  // SOCK_SEQPACKET keeps message boundaries, and reports the end of the peer.
  constexpr int kind = SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK;
  ATOMIX_CHECK(::socketpair(AF_UNIX, kind, 0, ends.data()) == 0, "two processes can be connected");
  return ends;
}

watchdog_link::watchdog_link(int connection, std::chrono::milliseconds timeout)
    : connection_(connection), timeout_(timeout) {}

watchdog_link::~watchdog_link() {
  ::close(connection_);
}

void watchdog_link::send(int connection, int word) {
  // Errors do not matter. If the peer has ended, `take` reports it; if it is stopped and the
  // connection is full, it has enough heartbeats.
  [[maybe_unused]] const auto sent = ::send(connection, &word, sizeof word, MSG_NOSIGNAL);
}

void watchdog_link::beat() {
  // Limit the rate, because each beat wakes the peer, which then beats too.
  const auto now = steady::now();
  if (last_beat_ && now - *last_beat_ < beat_interval() / 2) return;
  last_beat_ = now;
  tell(sign_of_life);
}

void watchdog_link::announce_stop() {
  tell(stop_follows);
  last_beat_.reset();
}

std::optional<int> watchdog_link::take() {
  while (!is_gone_) {
    int word = 0;
    const auto size = ::recv(connection_, &word, sizeof word, 0);
    // The peer ended before it had read all words. Its own words may still be waiting here.
    if (size < 0 && errno == ECONNRESET) continue;
    if (size < 0 && errno == EINTR) continue;
    if (size < 0 && errno == EAGAIN) return std::nullopt;
    if (size != sizeof word) {
      is_gone_ = true;
      return std::nullopt;
    }
    last_heard_ = steady::now();
    has_announced_stop_ = word == stop_follows;
    if (word > 0) return word;
  }
  return std::nullopt;
}

bool watchdog_link::is_silent() {
  const auto now = steady::now();
  // If this process was stopped itself, the peer's silence means nothing.
  if (now - std::exchange(last_asked_, now) > timeout_ / 2) last_heard_ = now;
  return !is_gone_ && !has_announced_stop_ && now - last_heard_ >= timeout_;
}

void watchdog_link::forgive() {
  last_heard_ = steady::now();
}

}  // namespace atomix::tools
