// SPDX-License-Identifier: Apache-2.0
/// \file The one macro of the project: a broken invariant stops the process with a message.
/// Internal: installed only because other headers need it.
#pragma once

#include <string_view>

namespace atomix {

/// Prints file, line, `sentence` and advice to standard error, then aborts.
[[noreturn]] void check_failed(const char* file, int line, std::string_view sentence);

/// The base of what a `check_listener` throws. Code that catches all exceptions lets it pass.
struct check_abort {};

#ifdef ATOMIX_SIMULATION
/// Handles broken invariants on this thread in place of aborting the process. The simulator uses it
/// to report them as findings. `on_broken` throws, and the code that stepped the actors catches.
class check_listener {
 public:
  check_listener() = default;
  check_listener(const check_listener&) = delete;
  check_listener& operator=(const check_listener&) = delete;
  virtual ~check_listener() = default;
  [[noreturn]] virtual void on_broken(std::string_view where, std::string_view sentence) = 0;
};
/// Sets the listener of this thread. Returns the previous one, or null.
check_listener* listen_to_checks(check_listener* listener);
#endif

}  // namespace atomix

/// Stops the process unless `condition` holds; on in every build. `sentence` says what must be
/// true.
#define ATOMIX_CHECK(condition, sentence)              \
  (static_cast<bool>(condition) ? static_cast<void>(0) \
                                : ::atomix::check_failed(__FILE__, __LINE__, sentence))
