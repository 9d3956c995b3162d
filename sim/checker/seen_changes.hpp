// SPDX-License-Identifier: Apache-2.0
/// \file A history without a violation proves something only if a read has shown what became of a
/// change. One such read is enough, and a history with nothing but reads needs none.
///
/// Each function returns why a valid history proves nothing, with the remedy; or else null.
#pragma once

#include "sim/checker/history/history.hpp"
#include "sim/checker/models/model.hpp"
#include "sim/checker/search/search.hpp"

#include <functional>

namespace atomix::checker {

class transaction_history;

/// For linearizability.
[[nodiscard]] const char* lack_of_proof(const history& h, model& m, const search_limits& limits);
/// For models whose calls are `read` or changes. `is_invalid` checks another history.
[[nodiscard]] const char* lack_of_proof(
    const history& h, const std::function<bool(const history&)>& is_invalid);
/// Only for the case that all calls but `read` have failed.
[[nodiscard]] const char* lack_of_changes(const history& h);
/// Most levels allow a stale read, so a transaction must have read the write of another one.
[[nodiscard]] const char* lack_of_proof(const transaction_history& h);

}  // namespace atomix::checker
