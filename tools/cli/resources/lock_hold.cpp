// SPDX-License-Identifier: Apache-2.0
#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tools/cli/resources/lock_run.hpp"
#include "tools/cli/resources/lock_wait.hpp"

namespace atomix::tools {
namespace {

// Whether another job owns the terminal, so that typed input is not for this process.
bool is_in_background() {
  const pid_t foreground = ::tcgetpgrp(STDIN_FILENO);
  return foreground > 0 && foreground != ::getpgrp();
}

// Whether standard input has ended, so that it cannot request the release later. Consumes no input.
bool has_input_ended() {
  struct stat kind{};
  if (::fstat(STDIN_FILENO, &kind) != 0 || S_ISREG(kind.st_mode)) return true;
  pollfd input{STDIN_FILENO, POLLIN, 0};
  if (is_in_background() || ::poll(&input, 1, 0) <= 0) return false;
  if ((input.revents & (POLLHUP | POLLERR | POLLNVAL)) != 0) return true;
  int size = 0;
  // Devices without FIONREAD, like /dev/null, are at their end if a read returns nothing.
  if (::ioctl(STDIN_FILENO, FIONREAD, &size) == 0) return size == 0;
  char byte = 0;
  return ::read(STDIN_FILENO, &byte, 1) <= 0;
}

int fail_without_input(const lock_arguments& a) {
  say("Standard input had ended before the lock was granted, so that nothing could release it "
      "later: it is not held. Keep the input open, or use `atomix lock run NAME -- COMMAND`.");
  return a.failed;
}

int hold_lock(
    const client& c, const awaited_lock& l, const lock_arguments& a, const stop_signals& signals) {
  // Poll, because no event tells that a job has come to the foreground.
  constexpr std::chrono::milliseconds background_timeout{500};
  while (!l.loss().is_lost()) {
    const bool listens = !is_in_background();
    wait_for_any(
        {signals.fd(), l.loss().news().fd(), listens ? STDIN_FILENO : -1},
        listens ? std::nullopt : std::optional{background_timeout});
    l.loss().news().clear();
    if (!signals.take() && (!listens || is_in_background() || !is_readable(STDIN_FILENO))) continue;
    l.release(a.timeout);
    return exit_ok;
  }
  if (is_turned_away(c)) {
    say("The session is over and the lock lost.");
  } else if (!l.loss().was_deleted()) {
    say("The session is over and the lock lost: the cluster was out of reach too long.");
  } else {
    say("The lock is lost, as it was deleted.");
  }
  return exit_lock_lost;
}

}  // namespace

int lock_hold(const lock_arguments& a) {
  if (has_input_ended()) return fail_without_input(a);
  const stop_signals signals;
  return with_client(a, signals, [&](const client& c) {
    awaited_lock l{c, a};
    const signal_source source{[&] { return signals.fd(); }, [&] { return signals.take(); }};
    if (const auto code = l.acquire(source)) return *code;
    if (has_input_ended()) {
      l.release(a.timeout);
      return fail_without_input(a);
    }
    print_record(a.output, {{"token", l.token().value()}});
    // The token was not printed, so the lock is of no use.
    if (has_output_failed()) {
      l.release(a.timeout);
      return a.failed;
    }
    say("held; Enter or Ctrl-C releases it.");
    return hold_lock(c, l, a, signals);
  });
}

}  // namespace atomix::tools
