// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/fencing/held_guards.hpp"

#include "resources/handle/holding.hpp"
#include "resources/handle/listening.hpp"

#include <absl/strings/str_format.h>

namespace atomix::resources {

listening held_guards::add(
    const std::shared_ptr<holding>& state, const std::string& resource, index_t token) {
  if (made_.is_inherited()) return {};
  std::unique_lock lock{mutex_};
  const std::uint64_t number = ++last_;
  guards_.emplace(std::pair{rank::other, number}, guard{state, resource, token});
  ++count_;
  lock.unlock();
  const auto on_lost = [weak = weak_from_this(), number] {
    if (const auto self = weak.lock()) self->move_to_front(number);
  };
  if (!state->on_lost(on_lost)) on_lost();
  return listening{[self = shared_from_this(), number] { self->remove(number); }};
}

// The oldest grant has the earliest deadline, and other losses come first. So the first guard that
// is in force ends the search, however many there are.
absl::Status held_guards::check() {
  if (made_.is_inherited()) return absl::OkStatus();  // the session refuses the call, and says why
  const std::lock_guard lock{mutex_};
  for (auto each = guards_.begin(); each != guards_.end(); each = guards_.erase(each)) {
    const guard& first = each->second;
    if (first.state->is_in_force()) break;
    if (first.state->is_dismissed()) continue;
    return fenced_off(
        absl::StrFormat(
            "This client has lost its grant of '%s' with token %d, so the call was not sent. "
            "Release or destroy the guard of that grant before you write again.",
            first.resource,
            first.token.value()));
  }
  return absl::OkStatus();
}

void held_guards::move_to_front(std::uint64_t number) {
  const std::lock_guard lock{mutex_};
  auto found = guards_.extract({rank::other, number});
  if (found.empty()) return;
  found.key().first = rank::lost;
  guards_.insert(std::move(found));
}

void held_guards::remove(std::uint64_t number) {
  // The listeners of a grant may own a handle, so they are destroyed outside the lock.
  decltype(guards_)::node_type ended;
  const std::lock_guard lock{mutex_};
  ended = guards_.extract({rank::other, number});
  if (ended.empty()) ended = guards_.extract({rank::lost, number});
  --count_;
}

}  // namespace atomix::resources
