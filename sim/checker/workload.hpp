// SPDX-License-Identifier: Apache-2.0
/// \file The models that are not checked for linearizability: transactions, sequential consistency,
/// and tests of sets, banks, ids and logs. Each check is about linear, and deterministic unless
/// its search is extended.
///
///     const auto w = *checker::workload::make("list-append", "snapshot-isolation");
///     const auto report = w.check(h);
#pragma once

#include "sim/checker/formats/read_history.hpp"
#include "sim/checker/history/anomaly.hpp"
#include "sim/checker/transactions/isolation.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::checker {

class transaction_history;

class workload {
 public:
  [[nodiscard]] static const std::vector<std::string>& names();
  /// Whether `model` is one of `names`. It may end in a level, as in "list-append:serializable".
  [[nodiscard]] static bool knows(std::string_view model);
  /// An empty `level` is the one in `model`, or else strict-serializable.
  /// Errors: invalid_argument – the model or level is unknown, or takes no level or initial value.
  [[nodiscard]] static absl::StatusOr<workload> make(
      std::string_view model, std::string_view level = {}, std::optional<value> initial = {});

  /// The name that `make` takes back, with the level.
  [[nodiscard]] std::string name() const;
  /// What a valid history is: the level, or else the name.
  [[nodiscard]] std::string property() const;
  [[nodiscard]] bool has_transactions() const;
  /// Whether the keys of operations must be judged together. Otherwise each is an object of its
  /// own.
  [[nodiscard]] bool joins_keys() const { return model_ == "sequential"; }

  /// Whether the verdict depends on the order of calls of different processes.
  [[nodiscard]] bool needs_real_time() const;

  /// Lets the search for an order of blind writes go on beyond its usual number of steps, for as
  /// long as `may_go_on` returns true.
  void extend_search(std::function<bool()> may_go_on) { may_go_on_ = std::move(may_go_on); }

  /// Takes a cas of `sequential` that returned false for a call that did not happen. Otherwise the
  /// answer is unknown, because the check cannot judge what that call saw.
  void ignore_false_cas() { ignores_false_cas_ = true; }

  /// Makes the answer unknown for a history that proves nothing: see seen_changes.hpp. That suits a
  /// whole test, but not one of its objects or runs.
  void require_proof() { requires_proof_ = true; }

  /// Errors: invalid_argument – an operation does not fit, or the level needs an order that the
  ///         history lacks.
  [[nodiscard]] absl::StatusOr<anomaly_report> check(const history& h) const;
  /// Reads and checks a text. Transactions are not kept as they are written, so the text may be
  /// larger than the memory. Errors: also those of `read_history`.
  [[nodiscard]] absl::StatusOr<anomaly_report> check(
      text_stream& text, const std::string& source, read_options options) const;

 private:
  workload() = default;

  [[nodiscard]] transaction_history empty_history() const;
  [[nodiscard]] absl::StatusOr<anomaly_report> check_transactions(const history& h) const;
  [[nodiscard]] absl::StatusOr<anomaly_report> check_objects(const history& h) const;
  [[nodiscard]] const char* lack_of_proof_in(const history& h) const;
  [[nodiscard]] absl::StatusOr<anomaly_report> judge(const transaction_history& h) const;

  std::string model_;
  isolation level_;
  bool is_repeatable_read_ = false;
  bool ignores_false_cas_ = false;
  bool requires_proof_ = false;
  std::optional<value> initial_;
  std::function<bool()> may_go_on_;
};

}  // namespace atomix::checker
