// SPDX-License-Identifier: Apache-2.0
/// \file Whom to blame: of a part that has no order, the operation whose return makes it so.
///
/// What was called but had not returned may still happen in any way, or never. So the beginning of
/// a history that ends right before the failing return has an order, and with that return it has
/// none. An operation that can always happen, such as a write, never fails like this.
#pragma once

#include "sim/checker/models/model.hpp"
#include "sim/checker/search/search.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace atomix::checker {

/// What a part looked like right after the return at `position`.
class beginning {
 public:
  beginning(const model& m, const part& whole, std::size_t position);
  beginning(const beginning&) = delete;
  beginning& operator=(const beginning&) = delete;

  [[nodiscard]] const part& present() const { return part_; }
  /// Number in the history of the operation at `i` of `present()`.
  [[nodiscard]] std::size_t number(std::size_t i) const { return numbers_[i]; }

 private:
  history history_;
  part part_;
  std::vector<std::size_t> numbers_;
};

struct first_failure {
  std::size_t number = 0;     ///< in the history
  bool proven = false;        ///< else it was too much to find out, and there may be a later one
  std::vector<value> states;  ///< in which it was tried, some of them; perhaps none
  std::vector<std::size_t> order;  ///< that explains what returned before it; perhaps nothing
};

/// Requires: `p` has no order; `reached` returns can be passed.
/// Cost:     a logarithmic number of searches, each of a beginning, and none of them long.
[[nodiscard]] first_failure find_first_failure(
    model& m, const part& p, std::size_t reached, const search_limits& limits);

}  // namespace atomix::checker
