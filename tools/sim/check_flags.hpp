// SPDX-License-Identifier: Apache-2.0
/// \file The arguments of `atomix check`, and what all its verdicts print with.
#pragma once

#include <absl/status/status.h>
#include <nlohmann/json.hpp>

#include <cstddef>
#include <iostream>
#include <string>
#include <vector>

#include "tools/cli/verdict_codes.hpp"

namespace atomix::tools {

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
  std::size_t unchecked = 0;          // operations of the present file that name no model
  std::vector<std::string> warnings;  // about the present file

  [[nodiscard]] bool wants_json() const { return output == "json"; }
};

inline int refuse_check(const std::string& sentence) {
  std::cerr << "atomix check: " << sentence << "\n";
  return exit_bad_arguments;
}

inline int refuse_check(const absl::Status& why) {
  return refuse_check(std::string{why.message()});
}

/// Prints one object per line. Names in histories need not be UTF-8, but JSON must be.
inline void print_json(const check_flags& flags, nlohmann::ordered_json j) {
  if (flags.unchecked != 0) j["operations_without_model"] = flags.unchecked;
  if (!flags.warnings.empty()) j["warnings"] = flags.warnings;
  std::cout << j.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) << "\n";
}

/// Returns a text such as "1 operation" or "2 operations".
[[nodiscard]] inline std::string with_noun(std::size_t n, const char* noun) {
  return std::to_string(n) + " " + noun + (n == 1 ? "" : "s");
}

}  // namespace atomix::tools
