// SPDX-License-Identifier: Apache-2.0
/// \file A call of a client as a scenario plans it.
#pragma once

#include "sim/world/engine/time.hpp"

#include <cstddef>
#include <cstdint>

namespace atomix::sim {

/// At time `at`, a client's program makes a call, unless its previous one is still in progress. The
/// random `word` determines which call it is.
struct planned_call {
  /// The `program` of a call to a guest. `client` is then the position of its node.
  static constexpr std::size_t of_node = ~std::size_t{0};

  sim_time at = 0;
  std::size_t client = 0;
  std::size_t program = 0;  ///< position in `system_description::programs`
  std::uint64_t word = 0;
  friend bool operator==(const planned_call&, const planned_call&) = default;
};

}  // namespace atomix::sim
