// SPDX-License-Identifier: Apache-2.0
/// \file Writes the sentences of one anomaly. It calls the transactions T1, T2, ... as they are
/// first named, and lists them in the end, with only the keys that matter.
#pragma once

#include "sim/checker/history/anomaly.hpp"
#include "sim/checker/transactions/transaction_history.hpp"

#include <set>
#include <string>
#include <vector>

namespace atomix::checker {

class anomaly_text {
 public:
  explicit anomaly_text(const transaction_history& h) : history_(h) {}

  /// Returns the label of a transaction, such as "T1".
  [[nodiscard]] std::string name(txn_number t);
  /// Returns the key of a version, such as "key 9".
  [[nodiscard]] std::string key(version_number v);
  [[nodiscard]] std::string content(version_number v) const;
  /// Returns "appended 5 to key 9", or "wrote 5 to key 9".
  [[nodiscard]] std::string write(version_number v);
  /// Returns the result of a read. Long lists show only their end.
  [[nodiscard]] std::string result(const txn_step& read) const;
  /// Returns some elements around `place`.
  [[nodiscard]] std::string excerpt(std::span<const version_number> all, std::size_t place) const;

  /// Returns the anomaly: these sentences, and then a line for each transaction.
  [[nodiscard]] anomaly finish(std::vector<std::string> sentences) const;

 private:
  [[nodiscard]] std::string steps_of(txn_number t) const;

  const transaction_history& history_;
  std::vector<txn_number> named_;
  std::set<key_number> keys_;
};

}  // namespace atomix::checker
