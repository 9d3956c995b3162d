// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/callbacks/callback_site.hpp"

#include <cstdio>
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
