// SPDX-License-Identifier: Apache-2.0
/// \file Recognizes the crashes that end a program with an exit code, in place of a signal.
#pragma once

#include "sim/guest/base/pattern.hpp"

#include <absl/strings/match.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>

namespace atomix::guest {

/// Removes the sequences by which a program colours its output on a terminal.
[[nodiscard]] inline std::string without_colours(std::string line) {
  for (std::size_t at = 0; (at = line.find("\x1b[", at)) != std::string::npos;) {
    const std::size_t end = std::min(line.find_first_not_of("0123456789;", at + 2), line.size());
    line.erase(at, end + 1 - at);
  }
  return line;
}

[[nodiscard]] inline bool is_report_of_sanitizer(const std::string& line) {
  if (line.starts_with("SUMMARY: ")) return absl::StrContains(line, "Sanitizer: ");
  // The UndefinedBehaviorSanitizer of GCC prints no summary.
  static const pattern undefined = *pattern::of("^[^ ]+:[0-9]+:[0-9]+: runtime error: ");
  return absl::StrContains(line, ": runtime error: ") && undefined.is_in(line);
}

/// A program may catch a panic, so one counts only if a process then exits with the code that the
/// language uses for it.
class panic_watch {
 public:
  void on_line(const std::string& line) {
    constexpr int code_of_go = 2;
    constexpr int code_of_rust = 101;
    if (line.starts_with("panic: ") || line.starts_with("fatal error: ")) {
      first_line_of_go_ = line;
    } else if (line.starts_with("goroutine ") && !first_line_of_go_.empty()) {
      by_exit_code_[code_of_go] = first_line_of_go_;
    } else if (line.starts_with("thread '") && absl::StrContains(line, " panicked at ")) {
      by_exit_code_[code_of_rust] = line;
    }
  }
  /// Returns the first line of the panic that has ended a process with this code, if there is one.
  [[nodiscard]] std::optional<std::string> on_exit(int code) {
    const auto found = by_exit_code_.extract(code);
    return found.empty() ? std::nullopt : std::optional{found.mapped()};
  }

 private:
  std::string first_line_of_go_;
  std::map<int, std::string> by_exit_code_;
};

}  // namespace atomix::guest
