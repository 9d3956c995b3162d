// SPDX-License-Identifier: Apache-2.0
/// \file The queues of futexes.
#pragma once

#include "sim/guest/kernel/node_state.hpp"

#include <cstdint>
#include <vector>

namespace atomix::guest {

[[nodiscard]] futex_key key_of_futex(const thread& user, address place, bool is_private);
/// Returns the threads that wait there for one of the `bits`, in the order in which they came.
[[nodiscard]] std::vector<thread*> waiters_of(
    const node_state& node, const futex_key& key, std::uint32_t bits = ~0U);
/// Does what the end of a thread does to its robust mutexes, and to those who join it.
void release_futexes(thread& ending);

}  // namespace atomix::guest
