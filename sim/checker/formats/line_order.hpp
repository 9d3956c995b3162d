// SPDX-License-Identifier: Apache-2.0
/// \file Notices numbers in events, such as their times, that contradict the order of the lines.
/// Only the order of a call and a return matters to a verdict, so only these are compared.
#pragma once

#include "sim/checker/history/history.hpp"

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::checker {

class line_order {
 public:
  /// Takes the next event that has such a number. The type holds both integers and fractions.
  void add(long double number, bool is_call, std::size_t line);
  /// Returns a sentence if there was a contradiction. `field` names the numbers, such as ":time".
  [[nodiscard]] std::optional<std::string> contradiction(std::string_view field) const;

 private:
  struct numbered_event {
    long double number = 0;
    std::size_t line = 0;
  };

  std::array<std::optional<numbered_event>, 2> highest_;  // of the returns, and of the calls
  std::size_t contradictions_ = 0;
  std::array<std::size_t, 2> first_lines_{};  // of the first contradiction
};

/// Returns `h` with its calls and returns in the order of their times. Returns nothing if one has
/// no time, or the time of a process goes back.
[[nodiscard]] std::optional<history> in_order_of_times(history h);

}  // namespace atomix::checker
