// SPDX-License-Identifier: Apache-2.0
#include "command_line/inherited_signals.hpp"

#include <array>
#include <csignal>
#include <cstddef>

namespace atomix {
namespace {

struct found_signals {
  std::array<bool, NSIG> ignored{};
  sigset_t blocked{};
};

found_signals find_signals() noexcept {
  found_signals found;
  for (int signal = 1; signal < NSIG; ++signal) {
    struct sigaction action{};
    found.ignored.at(static_cast<std::size_t>(signal)) =
        ::sigaction(signal, nullptr, &action) == 0 && action.sa_handler == SIG_IGN;
  }
  ::sigprocmask(SIG_SETMASK, nullptr, &found.blocked);
  return found;
}

// Initialized before `main`, which starts to ignore SIGPIPE.
const found_signals at_start = find_signals();

}  // namespace

bool was_ignored_at_start(int signal) {
  return at_start.ignored.at(static_cast<std::size_t>(signal));
}

void restore_inherited_signals() {
  for (int signal = 1; signal < NSIG; ++signal)
    ::signal(signal, was_ignored_at_start(signal) && signal != SIGCHLD ? SIG_IGN : SIG_DFL);
  ::sigprocmask(SIG_SETMASK, &at_start.blocked, nullptr);
}

}  // namespace atomix
