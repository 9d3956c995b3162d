// SPDX-License-Identifier: Apache-2.0
/// \file What models say about the calls of a run.
#pragma once

#include "sim/checker/search/search.hpp"
#include "sim/world/record/record.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace atomix::sim {

struct checked_calls {
  checker::verdict answer = checker::verdict::valid;
  std::size_t objects = 0;
  std::size_t calls = 0;          ///< the calls that some model knows
  std::size_t without_model = 0;  ///< calls that users recorded, and that no model was given for
  bool has_misfit = false;        ///< a model refused a call or threw; `answer` is not valid
  /// The verdicts of other models than linearizability, such as "serializable, 80 calls of db".
  std::vector<std::string> others = {};

  /// Merges the results for other objects. The worse verdict wins.
  void add(const checked_calls& other);
  /// Returns a summary such as "linearizable, 304 calls of 6 objects".
  [[nodiscard]] std::string to_string() const;

 private:
  [[nodiscard]] std::string of_linearizability() const;
};

/// The calls that users' programs have recorded themselves, with the marks of their models.
struct own_calls {
  std::vector<call_bar> calls;
  checked_calls checked;
};

}  // namespace atomix::sim
