// SPDX-License-Identifier: Apache-2.0
/// \file Checks whether a history is linearizable. This is the only header that users of the
/// checker need.
///
///     const auto m = *checker::make_model("cas-register");
///     const checker::history h = *checker::read_history(text, "history.edn");
///     const auto report = checker::check(h, *m);
///     if (report->answer == checker::verdict::invalid) std::cerr << report->explanation();
/// Internal: installed only because other headers need it.
#pragma once

#include "sim/checker/history/history.hpp"
#include "sim/checker/models/model.hpp"
#include "sim/checker/search/search.hpp"

#include <absl/status/statusor.h>

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace atomix::checker {

/// The result for one independent part of a history. Numbers are those of operations in the
/// history.
struct part_report {
  std::optional<value> key;
  verdict answer = verdict::unknown;
  std::size_t operations = 0;
  std::size_t configurations = 0;  ///< how many the search visited; 0 if a precheck was enough
  /// If valid: an order that explains all results. If invalid: an order of the operations that
  /// returned before `failing`, if known. If unknown: the longest prefix that the search found.
  std::vector<std::size_t> order;
  /// If invalid: the operation that cannot be explained, the reason, the other operations that the
  /// reason names, and the operations that were open at the time.
  std::optional<std::size_t> failing;
  std::string explanation;
  std::vector<std::size_t> named;
  std::vector<std::size_t> concurrent;
};

struct check_report {
  verdict answer = verdict::valid;  ///< invalid if any part is, else unknown if any part is
  std::size_t configurations = 0;
  std::vector<part_report> parts;

  /// The first part with that answer; null if there is none.
  [[nodiscard]] const part_report* first(verdict wanted) const;
  /// The explanation of the first invalid part; empty if there is none.
  [[nodiscard]] std::string explanation() const;
};

/// Checks whether the operations took effect one at a time, each between its call and its return,
/// with the results that the model gives. Deterministic.
///
/// Errors: invalid_argument if the model does not know an operation of the history.
/// Cost:   prechecks are about linear; the search is exponential in the number of operations that
///         overlap, in the worst case. If a limit is reached the answer is unknown, never valid.
/// Source: docs/use/checker.md.
[[nodiscard]] absl::StatusOr<check_report> check(
    const history& h, model& m, const search_limits& limits = {});

}  // namespace atomix::checker
