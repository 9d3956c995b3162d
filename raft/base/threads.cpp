// SPDX-License-Identifier: Apache-2.0
#include "raft/base/threads.hpp"

#include <pthread.h>

#include <csignal>
#include <optional>
#include <system_error>
#include <utility>

namespace atomix {
namespace {

// The signal mask of the user's thread that started this one. Absent on the user's own threads.
thread_local std::optional<sigset_t> signal_mask_of_user;

// A new thread inherits the mask, so no signal reaches it before it could block that itself.
class blocked_signals {
 public:
  blocked_signals() {
    sigset_t all;
    sigfillset(&all);
    for (const int fault : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP})
      sigdelset(&all, fault);
    pthread_sigmask(SIG_SETMASK, &all, &before_);
  }
  blocked_signals(const blocked_signals&) = delete;
  blocked_signals& operator=(const blocked_signals&) = delete;
  ~blocked_signals() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }

  [[nodiscard]] const sigset_t& before() const { return before_; }

 private:
  sigset_t before_{};
};

}  // namespace

std::optional<std::thread> start_thread(std::function<void()> work) {
  try {
    return start_thread_or_throw(std::move(work));
  } catch (const std::system_error&) {
    return std::nullopt;
  }
}

std::thread start_thread_or_throw(std::function<void()> work) {
  const blocked_signals blocked;
  return std::thread{
      [mask = signal_mask_of_user.value_or(blocked.before()), work = std::move(work)] {
        signal_mask_of_user = mask;
        work();
      }};
}

void leave_library_thread() {
  if (const auto mask = std::exchange(signal_mask_of_user, std::nullopt))
    pthread_sigmask(SIG_SETMASK, &*mask, nullptr);
}

}  // namespace atomix
