// SPDX-License-Identifier: Apache-2.0
/// \file What a thread is running, as text that is ready for a signal handler.
#pragma once

#include <string>
#include <string_view>

namespace atomix::testing {

/// Writes to the standard error without a buffer or a lock. A signal handler may call it.
void print_at_once(std::string_view text);

/// Returns the lines that show `command`, for printing below the line that names a seed.
[[nodiscard]] std::string lines_to_run_again(const std::string& command);

/// A note about the seed that a thread runs. That thread sets it, and a signal handler on any
/// thread may print it.
class seed_note {
 public:
  seed_note();
  seed_note(const seed_note&) = delete;
  seed_note& operator=(const seed_note&) = delete;
  ~seed_note();

  /// `activity` follows "while it": "played seed 7".
  void set(const std::string& activity, const std::string& command);
  /// Prints "atomix: the test EVENT while it ACTIVITY" and the command; nothing before the first
  /// `set`.
  void print(const char* event) const;
  /// Prints the notes of all threads.
  static void print_all(const char* event);

 private:
  class slot;
  slot& slot_;
};

}  // namespace atomix::testing
