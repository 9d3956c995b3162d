// SPDX-License-Identifier: Apache-2.0
/// \file What a history shows of the order of each key's versions.
#pragma once

#include "sim/checker/transactions/isolation.hpp"
#include "sim/checker/transactions/read_checks.hpp"

#include <vector>

namespace atomix::checker {

/// `earlier` precedes `later`. The fields are those of `dependency`.
struct version_pair {
  version_number earlier = 0;
  version_number later = 0;
  order_basis basis = order_basis::values;
  bool rests_on_read = false;
};

/// Returns the committed transactions whose calls are known, in the order of their returns.
[[nodiscard]] std::vector<txn_number> by_return(const transaction_history& h);

/// Whether a transaction that took effect has left this version behind.
[[nodiscard]] bool is_installed(
    const transaction_history& h, const checked_reads& found, version_number v);

/// Whether a search must place this version among the others of its key: any installed version of
/// a register, and a transaction's last append to a list if nobody has read it.
[[nodiscard]] bool has_open_place(
    const transaction_history& h, const checked_reads& found, version_number v);

/// Lists: the longest read gives the order, and appends that nobody read follow its end.
/// Registers: the initial value is first, and what a transaction read precedes what it wrote. What
/// a process saw precedes what it sees next, and so does what returned before a read began.
/// Cost: linear. So the order of writes in real time is not among the pairs.
[[nodiscard]] std::vector<version_pair> order_of_versions(
    const transaction_history& h, const checked_reads& found);

}  // namespace atomix::checker
