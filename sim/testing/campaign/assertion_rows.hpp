// SPDX-License-Identifier: Apache-2.0
/// \file What became of each assertion and test command of guests, over all runs.
#pragma once

#include "sim/testing/result.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace atomix::testing {

struct assertion_row {
  /// The worst comes first.
  enum class result : std::uint8_t {
    failed,
    never_reached,
    never_true,
    passed,
    not_reached,  ///< and it need not be
  };

  result is = result::passed;
  std::string claim;
  bool is_known = false;
  std::uint64_t passes = 0;
  std::uint64_t failures = 0;

  /// Whether it had to pass in some run, and has not.
  [[nodiscard]] bool is_missed() const {
    return is == result::never_reached || is == result::never_true;
  }
  /// Returns a text such as "never reached".
  [[nodiscard]] const char* words() const;
};

[[nodiscard]] std::vector<assertion_row> assertion_rows_of(const tally& sums);
/// Returns the table for a summary; empty if there are no assertions.
[[nodiscard]] std::string text_of_assertions(const tally& sums);

}  // namespace atomix::testing
