// SPDX-License-Identifier: Apache-2.0
/// \file Sorts the failures of a search into groups, and makes one example of each easy to read.
#pragma once

#include "sim/testing/campaign/shrinking.hpp"
#include "sim/testing/search.hpp"
#include "sim/testing/search/known_failures.hpp"

#include <absl/status/status.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::testing {

class failure_groups {
 public:
  /// The arguments outlive this.
  failure_groups(
      runner& runs, const options& how, const search_options& limits, const isolation& where)
      : runs_(runs), how_(how), limits_(limits), where_(where) {}

  /// Errors: invalid_argument – an entry of `known` is wrong.
  [[nodiscard]] absl::Status prepare();
  /// Counts a failed run. The first one of a group is repeated, and gets a scenario file.
  /// Returns whether it is such a first one.
  bool add(failure failed, const search_progress& now);
  /// Marks the assertions that are known, or whose failures all are.
  void excuse_assertions(tally& sums);
  /// Shrinks the examples of the groups that are not known, and writes their pages.
  void finish();

  [[nodiscard]] std::ptrdiff_t count_of_unknown() const;
  [[nodiscard]] bool is_interrupted() const {
    return limits_.is_interrupted && limits_.is_interrupted();
  }
  [[nodiscard]] std::size_t size() const { return all_.size(); }
  [[nodiscard]] std::vector<failure_group> groups() const;
  /// Returns one for each entry of `known` that no failure has matched.
  [[nodiscard]] std::vector<std::string> warnings() const;

 private:
  struct entry {
    failure_group group;
    failure shown;
    std::chrono::milliseconds time_to_run;
  };
  struct group_key {
    std::string title;
    bool is_known = false;
  };

  /// Returns the first entry of `known` that matches, and notes all that do.
  [[nodiscard]] std::optional<std::string> match_known(const failure_name& failed);
  /// Returns the group of a failure, or null if it would begin a new one.
  [[nodiscard]] entry* find(const group_key& key);
  [[nodiscard]] group_key key_of(const run_outcome& outcome);
  [[nodiscard]] run_outcome run(const sim::scenario& what, bool explains) const;
  void describe(entry& one, const run_outcome& first) const;
  void shrink_example(entry& one, std::chrono::milliseconds time) const;
  void write_page(entry& one) const;

  runner& runs_;
  const options& how_;
  const search_options& limits_;
  const isolation& where_;
  std::vector<known_failure> known_;
  std::set<std::string> used_entries_;
  std::vector<entry> all_;
};

}  // namespace atomix::testing
