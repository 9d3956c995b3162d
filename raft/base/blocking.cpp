// SPDX-License-Identifier: Apache-2.0
#include "raft/base/blocking.hpp"

#include <stdexcept>
#include <utility>

namespace atomix {
namespace {

thread_local bool is_blocking_allowed = true;
thread_local blocking_listener* present_blocking_listener = nullptr;

}  // namespace

bool allow_blocking(bool is_allowed) {
  return std::exchange(is_blocking_allowed, is_allowed);
}

bool may_block() {
  return is_blocking_allowed;
}

void listen_to_blocking(blocking_listener* listener) {
  present_blocking_listener = listener;
}

void check_blocking_is_allowed() {
  if (present_blocking_listener != nullptr) present_blocking_listener->before_blocking();
  if (is_blocking_allowed) return;
  throw std::logic_error(
      "this call blocks the thread that would complete its future. Use co_await or then() "
      "instead of get(), get_for(), lock::hold() or stop_within()");
}

}  // namespace atomix
