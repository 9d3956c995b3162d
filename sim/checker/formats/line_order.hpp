// SPDX-License-Identifier: Apache-2.0
/// \file Notices numbers in events, such as their times, that contradict the order of the lines.
/// Only the order of a call and a return matters to a verdict, so only these are compared.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::checker {

class line_order {
 public:
  /// Takes the next event that has such a number.
  void add(std::int64_t number, bool is_call, std::size_t line);
  /// Returns a warning if there was a contradiction. `field` names the numbers, such as ":time".
  [[nodiscard]] std::optional<std::string> warning(std::string_view field) const;

 private:
  struct numbered_event {
    std::int64_t number = 0;
    std::size_t line = 0;
  };

  std::array<std::optional<numbered_event>, 2> highest_;  // of the returns, and of the calls
  std::size_t contradictions_ = 0;
  std::array<std::size_t, 2> first_lines_{};  // of the first contradiction
};

}  // namespace atomix::checker
