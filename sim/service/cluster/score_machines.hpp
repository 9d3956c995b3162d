// SPDX-License-Identifier: Apache-2.0
/// \file A type that exists only in the simulator, in two releases. The first has version 0. The
/// last has version 1, which adds fields and operations and changes a behaviour, and version 2,
/// which migrates the state. It borrows the messages of the counter.
#pragma once

#include "resources/host/machine_registry.hpp"

#include <cstdint>
#include <string>

namespace atomix::sim {

inline constexpr const char* score_type = "simulated score";

[[nodiscard]] resources::machine_registry with_first_score(resources::machine_registry machines);
[[nodiscard]] resources::machine_registry with_last_score(resources::machine_registry machines);

/// All answer with `counter::proto::Current`.
enum class score_call : std::uint8_t {
  add,
  get,    ///< a query: the sum
  set,    ///< since version 1
  count,  ///< since version 1, a query: how many additions there were
  raise,  ///< since version 2: sets the sum if that makes it greater
};
[[nodiscard]] constexpr bool is_score_query(score_call call) {
  return call == score_call::get || call == score_call::count;
}
[[nodiscard]] std::string score_operation(score_call call, std::int64_t number = 0);

}  // namespace atomix::sim
