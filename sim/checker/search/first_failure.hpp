// SPDX-License-Identifier: Apache-2.0
/// \file Finds the operation to blame: the first return that makes a part non-linearizable.
///
/// What was called but had not returned may still happen in any way, or never. So the prefix of a
/// history that ends right before the failing return has an order, and with that return it has
/// none. An operation that can always happen, such as a write, never fails like this.
#pragma once

#include "sim/checker/models/model.hpp"
#include "sim/checker/search/search.hpp"

#include <cstddef>
#include <vector>

namespace atomix::checker {

/// A prefix of a part: its history right after the return at `position`.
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
  std::size_t number = 0;     ///< the number of the failing operation in the history
  bool proven = false;        ///< false: a limit was reached, and the real failure may be later
  std::vector<value> states;  ///< some of the states in which it was tried; may be empty
  std::vector<std::size_t> order;  ///< an order that explains what returned before it; may be empty
};

/// Requires: `p` has no order; its first `reached` returns have one.
/// Cost:     a logarithmic number of searches, each of a prefix, and none of them long.
[[nodiscard]] first_failure find_first_failure(
    model& m, const part& p, std::size_t reached, const search_limits& limits);

}  // namespace atomix::checker
