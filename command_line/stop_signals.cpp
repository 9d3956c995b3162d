// SPDX-License-Identifier: Apache-2.0
#include "command_line/stop_signals.hpp"

#include "command_line/inherited_signals.hpp"

#include "raft/base/check.hpp"
#include "raft/base/signals.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <limits>
#include <vector>

namespace atomix {
namespace {

sigset_t signal_set(absl::Span<const int> signals) {
  sigset_t all;
  sigemptyset(&all);
  for (const int signal : signals)
    sigaddset(&all, signal);
  return all;
}

}  // namespace

stop_signals::stop_signals()
    : stop_signals(
          was_ignored_at_start(SIGHUP) ? std::vector<int>{SIGINT, SIGTERM}
                                       : std::vector<int>{SIGINT, SIGTERM, SIGHUP}) {}

stop_signals::stop_signals(absl::Span<const int> wanted) {
  block_signals_in_callbacks(true);  // also in those that are registered already
  const sigset_t all = signal_set(wanted);
  ATOMIX_CHECK(pthread_sigmask(SIG_BLOCK, &all, nullptr) == 0, "signals can be blocked");
  fd_ = signalfd(-1, &all, SFD_NONBLOCK | SFD_CLOEXEC);
  ATOMIX_CHECK(fd_ >= 0, "there is a descriptor for signals");
}

stop_signals::~stop_signals() {
  ::close(fd_);
}

std::optional<int> stop_signals::take() const {
  const std::optional<arrival> next = take_arrival();
  return next ? std::optional{next->number} : std::nullopt;
}

std::optional<stop_signals::arrival> stop_signals::take_arrival() const {
  signalfd_siginfo info{};
  if (::read(fd_, &info, sizeof info) != sizeof info) return std::nullopt;
  return arrival{static_cast<int>(info.ssi_signo), info.ssi_code == SI_KERNEL};
}

void stop_signals::let_next_one_kill() {
  unblock_signal(SIGINT);
  unblock_signal(SIGTERM);
}

void block_signal(int signal) {
  const sigset_t one = signal_set({signal});
  pthread_sigmask(SIG_BLOCK, &one, nullptr);
}

void unblock_signal(int signal) {
  const sigset_t one = signal_set({signal});
  pthread_sigmask(SIG_UNBLOCK, &one, nullptr);
}

void end_by(int signal) {
  std::signal(signal, SIG_DFL);
  std::raise(signal);
  unblock_signal(signal);
  ::_exit(128 + signal);
}

bell::bell() : fd_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  ATOMIX_CHECK(fd_ >= 0, "there is a descriptor for events");
}

bell::~bell() {
  ::close(fd_);
}

void bell::ring() const {
  const std::uint64_t one = 1;
  // The write fails only if 2^64 rings are pending already.
  [[maybe_unused]] const auto written = ::write(fd_, &one, sizeof one);
}

void bell::clear() const {
  std::uint64_t rings = 0;
  [[maybe_unused]] const auto taken = ::read(fd_, &rings, sizeof rings);
}

void wait_for_any(absl::Span<const int> fds, std::optional<std::chrono::milliseconds> timeout) {
  std::vector<pollfd> all;
  for (const int fd : fds)
    all.push_back({fd, POLLIN, 0});
  constexpr std::int64_t longest = std::numeric_limits<int>::max();
  const std::int64_t ms = timeout ? std::clamp<std::int64_t>(timeout->count(), 0, longest) : -1;
  ::poll(all.data(), all.size(), static_cast<int>(ms));
}

bool is_readable(int fd) {
  pollfd one{fd, POLLIN, 0};
  return ::poll(&one, 1, 0) > 0;
}

}  // namespace atomix
