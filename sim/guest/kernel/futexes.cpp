// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/futexes.hpp"

#include <linux/futex.h>

#include <algorithm>
#include <array>
#include <memory>

namespace atomix::guest {

namespace {

void wake_first(thread& waker, address place) {
  const std::vector<thread*> waiters = waiters_of(waker.node, key_of_futex(waker, place, false));
  if (!waiters.empty()) waiters.front()->futex.reset();
}

void abandon_mutex(thread& owner, address place) {
  const auto state = owner.real->get<std::uint32_t>(place);
  if ((state & FUTEX_TID_MASK) == static_cast<std::uint32_t>(owner.id))
    owner.real->put(place, static_cast<std::uint32_t>((state & FUTEX_WAITERS) | FUTEX_OWNER_DIED));
  wake_first(owner, place);
}

void abandon_mutexes(thread& owner) {
  const auto [first, offset, pending] = owner.real->get<std::array<word, 3>>(owner.robust_list);
  address entry = first & ~1;
  for (int left = ROBUST_LIST_LIMIT; entry != owner.robust_list && left > 0; --left) {
    abandon_mutex(owner, entry + offset);
    entry = owner.real->get<address>(entry) & ~1;
  }
  if (pending != 0) abandon_mutex(owner, (pending & ~1) + offset);
}

}  // namespace

futex_key key_of_futex(const thread& user, address place, bool is_private) {
  const address_space& memory = *user.owner->memory;
  const auto shared =
      is_private ? std::vector<shared_mapping>{} : memory.shared.overlapping(place, place + 1);
  if (shared.empty()) return {&memory, place};
  return {shared.front().object.get(), shared.front().offset + place - shared.front().begin};
}

std::vector<thread*> waiters_of(const node_state& node, const futex_key& key, std::uint32_t bits) {
  std::vector<thread*> found;
  for (const std::shared_ptr<thread>& each : node.threads) {
    if (each->futex && each->futex->key == key && (each->futex->bits & bits) != 0)
      found.push_back(each.get());
  }
  std::ranges::sort(found, {}, [](const thread* each) { return each->futex->ticket; });
  return found;
}

void release_futexes(thread& ending) {
  ending.futex.reset();
  try {
    if (ending.robust_list != 0) abandon_mutexes(ending);
    ending.real->put(ending.id_to_clear, 0);
    if (ending.id_to_clear != 0) wake_first(ending, ending.id_to_clear);
  } catch (const call_error&) {  // the guest has unmapped that memory
  }
  ending.robust_list = ending.id_to_clear = 0;
}

}  // namespace atomix::guest
