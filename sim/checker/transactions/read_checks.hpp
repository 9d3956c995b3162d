// SPDX-License-Identifier: Apache-2.0
/// \file Finds the anomalies that need no graph, in one pass over the reads. It also collects what
/// each transaction has read of the others.
#pragma once

#include "sim/checker/history/anomaly.hpp"
#include "sim/checker/transactions/isolation.hpp"
#include "sim/checker/transactions/transaction_history.hpp"

#include <array>
#include <vector>

namespace atomix::checker {

/// A committed transaction has read a version that it has not written itself.
struct external_read {
  txn_number reader = 0;
  version_number version = 0;
  bool writes_key = false;  ///< the reader writes this key too
  bool is_in_order = true;  ///< false: the list disagrees with the longest one
};

struct checked_reads {
  /// The anomalies, by the weakest family of levels that forbids them.
  std::array<anomaly_report, 3> by_family;
  std::vector<external_read> reads;  ///< by reader; the repetition of a read is left out
  std::vector<bool> is_read;         ///< by version
  /// By transaction: it has committed, or its outcome is unknown and one of its writes was read.
  std::vector<bool> took_effect;
};

[[nodiscard]] checked_reads check_reads(const transaction_history& h);

}  // namespace atomix::checker
