// SPDX-License-Identifier: Apache-2.0
/// \file Proofs, in n log n, that the history of a register is not linearizable.
#pragma once

#include "sim/checker/models/model.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace atomix::checker {

/// What an operation says about a register: the value it saw, the value it set, or both.
struct register_access {
  std::size_t number = 0;       ///< the operation's number in the history
  const value* sees = nullptr;  ///< set only if the operation certainly happened
  const value* sets = nullptr;
};

struct register_view {
  const value* initial = nullptr;
  std::vector<register_access> accesses;  ///< by call
};

/// Looks for reads of values that were never written, were written only later, or were replaced
/// before the read began.
/// Source: the zones of Gibbons and Korach (Testing shared memories, 1997), without their
///         requirement that each value is written once.
[[nodiscard]] std::optional<counterexample> precheck_register(
    const history& h, const register_view& view);

}  // namespace atomix::checker
