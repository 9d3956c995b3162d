// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/line_order.hpp"

#include "sim/checker/history/cat.hpp"

namespace atomix::checker {

void line_order::add(std::int64_t number, bool is_call, std::size_t line) {
  std::optional<numbered_event>& own = highest_.at(is_call ? 1 : 0);
  const std::optional<numbered_event>& other = highest_.at(is_call ? 0 : 1);
  if (other && number < other->number && contradictions_++ == 0) first_lines_ = {other->line, line};
  if (!own || number > own->number) own = {number, line};
}

std::optional<std::string> line_order::warning(std::string_view field) const {
  if (contradictions_ == 0) return std::nullopt;
  return cat(
      "line ",
      first_lines_[1],
      ": the ",
      field,
      " is lower than that of an event before it, in line ",
      first_lines_[0],
      contradictions_ == 1 ? "" : cat(" (the first of ", contradictions_, " such events)"),
      ". The verdict follows the order of the lines. If the ",
      field,
      " is right, sort the events by it.");
}

}  // namespace atomix::checker
