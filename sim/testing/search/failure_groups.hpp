// SPDX-License-Identifier: Apache-2.0
/// \file Sorts the failures of a search into groups, and makes one example of each easy to read.
#pragma once

#include "sim/guest/base/pattern.hpp"
#include "sim/testing/campaign/shrinking.hpp"
#include "sim/testing/search.hpp"

#include <absl/status/status.h>

#include <chrono>
#include <string>
#include <vector>

namespace atomix::testing {

class failure_groups {
 public:
  /// The arguments outlive this.
  failure_groups(
      player& runs, const options& how, const search_options& limits, const isolation& where)
      : runs_(runs), how_(how), limits_(limits), where_(where) {}

  /// Errors: invalid_argument – a pattern of `known` is wrong.
  [[nodiscard]] absl::Status prepare();
  /// Counts a failed run. The first one of a group is played again, and gets a scenario file.
  void add(failure failed, const search_progress& now);
  /// Shrinks the examples of the groups that are not known, and writes their pages.
  void finish();

  [[nodiscard]] bool has_unknown() const;
  [[nodiscard]] std::size_t size() const { return all_.size(); }
  [[nodiscard]] std::vector<failure_group> groups() const;
  /// The patterns of `known` that no group matches.
  [[nodiscard]] std::vector<std::string> idle_patterns() const;

 private:
  struct entry {
    failure_group group;
    failure shown;
  };

  [[nodiscard]] bool is_known(const std::string& title) const;
  /// Returns the group of a failure, or null if it would begin a new one.
  [[nodiscard]] entry* find(const std::string& title);
  [[nodiscard]] std::string title_of(const run_outcome& played);
  [[nodiscard]] run_outcome play(const sim::scenario& what, bool explains) const;
  void describe(entry& one, const run_outcome& first) const;
  void shrink_example(entry& one, std::chrono::milliseconds time) const;
  void write_page(entry& one) const;

  player& runs_;
  const options& how_;
  const search_options& limits_;
  const isolation& where_;
  std::vector<guest::pattern> known_;
  std::vector<entry> all_;
};

}  // namespace atomix::testing
