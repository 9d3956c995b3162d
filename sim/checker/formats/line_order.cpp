// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/line_order.hpp"

#include "sim/checker/history/cat.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace atomix::checker {

void line_order::add(long double number, bool is_call, std::size_t line) {
  std::optional<numbered_event>& own = highest_.at(is_call ? 1 : 0);
  const std::optional<numbered_event>& other = highest_.at(is_call ? 0 : 1);
  if (other && number < other->number && contradictions_++ == 0) first_lines_ = {other->line, line};
  if (!own || number > own->number) own = {number, line};
}

std::optional<std::string> line_order::contradiction(std::string_view field) const {
  if (contradictions_ == 0) return std::nullopt;
  return cat(
      "line ",
      first_lines_[1],
      ": the ",
      field,
      " is lower than that of an event before it, in line ",
      first_lines_[0],
      contradictions_ == 1 ? "" : cat(" (the first of ", contradictions_, " such events)"),
      ". If the ",
      field,
      " is right, sort the events by it.");
}

std::optional<history> in_order_of_times(history h) {
  std::vector<std::pair<std::int64_t, std::size_t*>> moments;  // a time, and its position
  std::map<value, std::int64_t> latest;                        // by process
  const auto add = [&](const operation& op, std::int64_t time, std::size_t* position) {
    moments.emplace_back(time, position);
    std::int64_t& before = latest.try_emplace(op.process, time).first->second;
    return time != operation::no_time && std::exchange(before, time) <= time;
  };
  for (operation& op : h.operations) {
    if (!add(op, op.call_time_ns, &op.call)) return std::nullopt;
    if (op.ret != operation::never && !add(op, op.return_time_ns, &op.ret)) return std::nullopt;
  }
  std::ranges::sort(moments, {}, [](const auto& m) { return std::pair{m.first, *m.second}; });
  for (std::size_t position = 0; position < moments.size(); ++position)
    *moments[position].second = position;
  std::ranges::sort(h.operations, {}, &operation::call);
  return h;
}

}  // namespace atomix::checker
