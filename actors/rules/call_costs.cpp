// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/call_costs.hpp"

#include "instrumentation/constant.hpp"

#include <algorithm>

namespace atomix::actors {

call_kind kind_of_call(std::string_view type, std::string_view operation) {
  call_kind hash = 0xcbf29ce484222325ULL;  // FNV-1a
  for (const char c : type)
    hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;
  constexpr unsigned deletion = 255;
  return hash << 8U | (operation.empty() ? deletion : static_cast<unsigned char>(operation[0]));
}

void note_cost(measured_costs& all, call_cost cost) {
  const auto known = std::ranges::find(all, cost.kind, &call_cost::kind);
  if (known == all.end()) return all.push_back(cost);
  known->each = std::max(known->each, cost.each);
}

std::optional<std::chrono::nanoseconds> call_costs::of(call_kind kind, std::uint64_t now_ms) const {
  constexpr std::uint64_t valid_ms = 2'000;
  const auto found = by_kind_.find(kind);
  if (found == by_kind_.end() || found->second.at_ms + valid_ms < now_ms) return std::nullopt;
  return found->second.each;
}

void call_costs::record(call_cost cost, std::uint64_t now_ms) {
  // Clients can name any type.
  const std::size_t kinds_max = drawn(constant::call_kinds_max, 4096);
  if (by_kind_.size() >= kinds_max) by_kind_.clear();
  // One fast call among slow ones, as on a smaller resource, must not admit many more.
  const auto before = of(cost.kind, now_ms).value_or(std::chrono::nanoseconds{0});
  by_kind_[cost.kind] = {std::max(cost.each, before / 4), now_ms};
}

}  // namespace atomix::actors
