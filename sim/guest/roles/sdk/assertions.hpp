// SPDX-License-Identifier: Apache-2.0
/// \file The assertions that programs write in the format of the Antithesis SDKs.
#pragma once

#include <cstdint>
#include <string>

namespace atomix::guest {

/// What one message of an SDK says.
struct sdk_message {
  enum class kind : std::uint8_t { assertion, setup_complete, event, ignored, unreadable };

  kind what = kind::ignored;
  std::string claim = {};
  bool is_required = false;  ///< some run must pass the assertion
  bool is_reached = false;   ///< otherwise the message only declares it
  bool has_passed = false;
  /// Not empty if it fails. A message that cannot be read may hide an assertion, so it fails too.
  std::string failure = {};
};

[[nodiscard]] sdk_message read_sdk_message(const std::string& line);
/// Returns the start of a message, for the trace.
[[nodiscard]] std::string start_of_line(const std::string& line);
/// For a guest that has ended, and had only begun a message.
[[nodiscard]] std::string warning_of_unfinished_assertion(const std::string& begun);

}  // namespace atomix::guest
