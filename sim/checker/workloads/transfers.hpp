// SPDX-License-Identifier: Apache-2.0
/// \file Checks the last read of a bank against its transfers.
///
/// Each account is judged alone. Its balance must have changed by all transfers that were
/// acknowledged before the read began, and by some of those that overlap it or have no answer.
#pragma once

#include "sim/checker/history/anomaly.hpp"
#include "sim/checker/models/model.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace atomix::checker {

/// By the plain text of the account.
using balances = std::map<std::string, std::int64_t>;

/// The balances from which the transfers count.
struct bank_view {
  std::optional<std::size_t> read;  ///< in the part; none: they precede all calls
  balances amounts;                 ///< an account that is missing has 0
};

/// Errors: invalid_argument – `op` is a transfer that may have happened, and is neither
///         `{:from a :to b :amount n}` nor `[a b n]`.
[[nodiscard]] absl::Status check_shape_of_transfer(const operation& op);

/// `seen` is the result of the operation `last` of the part.
/// Requires: `check_shape_of_transfer` takes all operations.
void check_transfers(
    const part& p,
    const bank_view& start,
    std::size_t last,
    const balances& seen,
    anomaly_report& report);

}  // namespace atomix::checker
