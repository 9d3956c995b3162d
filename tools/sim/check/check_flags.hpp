// SPDX-License-Identifier: Apache-2.0
/// \file The arguments of `atomix check`, and how it refuses them.
#pragma once

#include "command_line/verdict_codes.hpp"

#include <absl/status/status.h>

#include <algorithm>
#include <cstddef>
#include <iostream>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::tools {

// What --ignore takes.
inline constexpr const char* ignore_stray_lines = "stray-lines";
inline constexpr const char* ignore_times = "times";
inline constexpr const char* ignore_no_model = "no-model";
inline constexpr const char* ignore_false_cas = "false-cas";

struct check_flags {
  std::vector<std::string> files;
  std::string model;
  std::string init;
  std::string nil;  // empty: decided by the origin of the file
  std::string failed_cas;
  bool independent = false;
  std::string time_limit = "60s";
  double seconds = 60;          // `time_limit` in seconds
  bool has_time_limit = false;  // the user has given it
  std::string output = "text";
  bool order = false;
  std::string isolation;
  std::string memory_limit;  // empty: most of what is free
  std::string report;
  std::vector<std::string> ignored;

  [[nodiscard]] bool wants_json() const { return output == "json"; }
  [[nodiscard]] bool ignores(std::string_view what) const {
    return std::ranges::contains(ignored, what);
  }
};

inline int refuse_check(const std::string& sentence) {
  std::cerr << "atomix check: " << sentence << "\n";
  return exit_bad_arguments;
}

inline int refuse_check(const absl::Status& why) {
  return refuse_check(std::string{why.message()});
}

/// Returns a text such as "1 operation" or "2 operations".
[[nodiscard]] inline std::string with_noun(std::size_t n, const char* noun) {
  return std::to_string(n) + " " + noun + (n == 1 ? "" : "s");
}

}  // namespace atomix::tools
