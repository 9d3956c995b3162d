// SPDX-License-Identifier: Apache-2.0
/// \file Turns reads, writes and compare-and-sets of registers into transactions, for the model
/// `sequential`.
#pragma once

#include "sim/checker/history/history.hpp"

#include <absl/status/statusor.h>

#include <set>
#include <utility>

namespace atomix::checker {

class register_calls {
 public:
  explicit register_calls(const history& h);

  /// A compare-and-set of unknown outcome counts as committed if its value was seen: it has then
  /// read what it expected. Errors: invalid_argument – the call or its result does not fit.
  [[nodiscard]] absl::StatusOr<operation> as_transaction(operation op) const;

 private:
  std::set<std::pair<value, value>> seen_;  // the keys and values that calls have read
};

}  // namespace atomix::checker
