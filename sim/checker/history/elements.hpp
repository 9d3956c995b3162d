// SPDX-License-Identifier: Apache-2.0
/// \file Results that are collections, in whichever form a client has written them.
#pragma once

#include "actors/history/value.hpp"

#include <optional>
#include <vector>

namespace atomix::checker {

/// Returns the elements of a list or a set. Nil has none. Returns nothing for other values.
[[nodiscard]] inline std::optional<std::vector<value>> elements_of(const value& v) {
  if (const auto* items = v.items()) return *items;
  std::vector<value> elements;
  const auto* set = v.as<dictionary>();
  if (v.is_nil()) return elements;
  if (set == nullptr || !set->is_set) return std::nullopt;
  for (const auto& entry : set->entries)
    elements.push_back(entry.first);
  return elements;
}

}  // namespace atomix::checker
