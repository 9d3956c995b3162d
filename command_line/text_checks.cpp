// SPDX-License-Identifier: Apache-2.0
#include "command_line/text_checks.hpp"

#include "actors/config/quantities.hpp"

#include "raft/base/utf8.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::must_be {

text_check number(std::uint64_t least, std::uint64_t most) {
  return [least, most](const std::string& given) -> std::string {
    const auto parsed = parse_count(given);
    if (parsed.ok() && *parsed >= least && *parsed <= most) return {};
    return absl::StrCat("'", given, "' is not a whole number from ", least, " to ", most, ".");
  };
}

text_check positive_duration(std::chrono::milliseconds most) {
  return [most](const std::string& given) -> std::string {
    const auto parsed = parse_duration(given);
    if (!parsed.ok()) return std::string{parsed.status().message()};
    if (parsed->count() == 0) return "The duration must be positive.";
    return *parsed <= most ? "" : "The duration must be at most " + format_duration(most) + ".";
  };
}

text_check positive_size() {
  return [](const std::string& given) -> std::string {
    const auto parsed = parse_size(given);
    if (!parsed.ok()) return std::string{parsed.status().message()};
    return *parsed == 0 ? "The size must be at least one byte." : "";
  };
}

text_check not_empty() {
  return [](const std::string& given) -> std::string {
    return given.empty() ? "It must not be empty." : "";
  };
}

text_check bytes(std::size_t most) {
  return [most](const std::string& given) -> std::string {
    if (given.size() <= most) return {};
    return absl::StrCat("Its size of ", given.size(), " bytes exceeds the limit of ", most, ".");
  };
}

text_check text(std::size_t bytes_max) {
  return [bytes_max](const std::string& given) -> std::string {
    if (given.size() <= bytes_max && is_utf8(given)) return {};
    return absl::StrCat("It must be UTF-8 text of at most ", bytes_max, " bytes.");
  };
}

}  // namespace atomix::must_be
