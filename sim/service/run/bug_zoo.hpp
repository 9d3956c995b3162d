// SPDX-License-Identifier: Apache-2.0
/// \file The catalogue of bugs that the simulator has to find, most seen in other systems. Each is
/// planted as one condition in the product's code (`instrumentation/planted.hpp`).
#pragma once

#include "instrumentation/planted.hpp"

#include <span>
#include <string_view>

namespace atomix::sim {

struct zoo_entry {
  std::string_view id;  ///< "M05"
  bug planted = bug::none;
  unsigned level = 1;         ///< 1 (easy to find) to 4 (rare)
  std::string_view name;      ///< "old-term-counted"
  std::string_view sentence;  ///< what is wrong
  std::string_view seen;      ///< the system in which the bug was seen
};

[[nodiscard]] std::span<const zoo_entry> bug_zoo();
/// Returns the bug with this name or id; null if there is none.
[[nodiscard]] const zoo_entry* find_bug(std::string_view name);

}  // namespace atomix::sim
