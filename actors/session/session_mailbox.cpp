// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_mailbox.hpp"

namespace atomix::actors {

void state_watcher::tell(std::uint64_t number, session_state state) {
  const std::lock_guard lock{mutex};
  if (number <= told) return;
  told = number;
  listener(state);
}

bool is_over(const session_mailbox& mailbox) {
  return mailbox.state == session_state::closed
         || (mailbox.state == session_state::expired && !mailbox.reopens);
}

// The mailbox knows the state before any watcher does: a new watcher is not told twice.
void enter_state(session_mailbox& mailbox, session_id id, session_state now) {
  std::vector<std::shared_ptr<state_watcher>> watchers;
  decltype(mailbox.listeners) ended;  // may own handles, which own the session
  std::uint64_t number = 0;
  {
    const std::lock_guard lock{mailbox.mutex};
    if (mailbox.state == now || is_over(mailbox)) return;
    mailbox.state = now;
    mailbox.id = id;
    number = ++mailbox.state_number;
    for (const auto& [listener, watcher] : mailbox.watchers)
      watchers.push_back(watcher);
    if (is_over(mailbox)) {
      mailbox.watchers.clear();
      ended.swap(mailbox.listeners);
    }
  }
  for (const auto& watcher : watchers)
    watcher->tell(number, now);
}

void tell_closers(session_mailbox& mailbox) {
  std::vector<std::function<void()>> closers;
  {
    const std::lock_guard lock{mailbox.mutex};
    closers.swap(mailbox.closers);
  }
  for (const auto& done : closers)
    done();
}

absl::Status session_has_ended() {
  return absl::FailedPreconditionError("the session has ended: connect again for a new one");
}

}  // namespace atomix::actors
