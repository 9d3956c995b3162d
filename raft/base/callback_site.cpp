// SPDX-License-Identifier: Apache-2.0
#include "raft/base/callback_site.hpp"

#include <cstdio>
#include <stdexcept>
#include <utility>

namespace atomix {

#ifdef ATOMIX_SIMULATION
namespace {
// Runs of a campaign are independent of each other, one per thread.
thread_local callback_listener* present_callback_listener = nullptr;
}  // namespace

callback_listener* listen_to_callbacks(callback_listener* listener) {
  return std::exchange(present_callback_listener, listener);
}
#endif

void callback_log::log_exception(const std::string& sentence) const {
  std::fprintf(stderr, "atomix: %s\n", sentence.c_str());
}

const callback_site*& running_callback() {
  thread_local const callback_site* innermost = nullptr;
  return innermost;
}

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

void report_exception(const callback_site& site, const std::string& sentence) {
#ifdef ATOMIX_SIMULATION
  if (present_callback_listener != nullptr) {
    if (!site.may_throw) present_callback_listener->on_thrown(sentence);
    return;
  }
#endif
  if (site.log != nullptr) return site.log->log_exception(sentence);
  callback_log{}.log_exception(sentence);
}

}  // namespace atomix
