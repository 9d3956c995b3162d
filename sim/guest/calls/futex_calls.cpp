// SPDX-License-Identifier: Apache-2.0
// The system calls behind mutexes, condition variables and joins.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/kernel/futexes.hpp"

#include <absl/strings/str_cat.h>
#include <linux/futex.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace atomix::guest {

namespace {

constexpr std::uint32_t any_bit = FUTEX_BITSET_MATCH_ANY;

word wait_at_futex(thread& t, const futex_key& key, int operation) {
  const bool has_bits = (operation & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET;
  const std::uint32_t bits = has_bits ? static_cast<std::uint32_t>(t.argument(5)) : any_bit;
  const address limit = t.argument(3);
  require(bits != 0, EINVAL);
  if (t.real->get<int>(t.argument(0)) != static_cast<int>(t.argument(2))) return -EAGAIN;
  const moment deadline =
      has_bits && limit != 0 ? moment_of(t.real->get<timespec>(limit)) : deadline_after(t, limit);
  t.futex = {key, bits, ++t.node.last_number};
  return wait_for(
      t,
      {.attempt = [&t] { return t.futex ? std::nullopt : std::optional<word>{0}; },
       .deadline = deadline,
       .is_time_of_day = has_bits && (operation & FUTEX_CLOCK_REALTIME) != 0,
       .at_deadline = -ETIMEDOUT,
       .restarts = limit == 0,
       .awaits = waiting_call::cause::other_thread});
}

// Wakes `count` waiters, and moves `moved` more to `other`.
word wake_waiters(
    const std::vector<thread*>& waiters, word count, word moved = 0, const futex_key& other = {}) {
  const word all = std::min(std::ssize(waiters), count + moved);
  for (word i = 0; i < all; ++i) {
    std::optional<futex_wait>& wait = waiters[to_size(i)]->futex;
    i < count ? wait.reset() : void(wait->key = other);
  }
  return all;
}

word sys_futex(thread& t, address place, int operation, int count) {
  require(place % 4 == 0, EINVAL);
  const bool is_private = (operation & FUTEX_PRIVATE_FLAG) != 0;
  const futex_key key = key_of_futex(t, place, is_private);
  const int command = operation & FUTEX_CMD_MASK;
  if (command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET)
    return wait_at_futex(t, key, operation);
  if (command == FUTEX_WAKE || command == FUTEX_WAKE_BITSET) {
    const std::uint32_t bits =
        command == FUTEX_WAKE ? any_bit : static_cast<std::uint32_t>(t.argument(5));
    return wake_waiters(waiters_of(t.node, key, bits), std::max(count, 1));
  }
  if (command != FUTEX_REQUEUE && command != FUTEX_CMP_REQUEUE)
    refuse_variant(t, absl::StrCat("futex with operation ", command));
  const auto moved = static_cast<int>(t.argument(3));
  require(count >= 0 && moved >= 0, EINVAL);
  if (command == FUTEX_CMP_REQUEUE && t.real->get<int>(place) != static_cast<int>(t.argument(5)))
    return -EAGAIN;
  return wake_waiters(
      waiters_of(t.node, key), count, moved, key_of_futex(t, t.argument(4), is_private));
}

word sys_set_tid_address(thread& t, address place) {
  t.id_to_clear = place;
  return t.id;
}

word sys_set_robust_list(thread& t, address head) {
  t.robust_list = head;
  return 0;
}

}  // namespace

void add_futex_calls(call_table& table) {
  table.add(SYS_futex, sys_futex);
  table.add(SYS_set_tid_address, sys_set_tid_address);
  table.add(SYS_set_robust_list, sys_set_robust_list);
}

}  // namespace atomix::guest
