// SPDX-License-Identifier: Apache-2.0
/// \file A plain implementation of the object of each model. It shares no code with the models, so
/// it does not skip a result that they skip.
#pragma once

#include "sim/checker/history/history.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::checker {

struct plain_state {
  std::map<value, value> cells;
  std::vector<value> items;
};

struct plain_object {
  std::string model;
  /// Calls to draw from, such as "write N". N becomes a number that no other call has.
  std::vector<std::string> calls;
  /// Performs a call, and returns its result; nothing if the call must wait. If `op.result` is one
  /// of several correct results, it returns that.
  std::optional<value> (*perform)(plain_state& state, const operation& op);
  std::string last_call = {};  ///< if there is one, it follows all others
  std::optional<value> initial = {};
};

/// One for each model but the machines.
[[nodiscard]] std::vector<plain_object> plain_objects();

}  // namespace atomix::checker
