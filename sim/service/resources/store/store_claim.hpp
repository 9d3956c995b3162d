// SPDX-License-Identifier: Apache-2.0
/// \file A client's statement about a store that follows from several operations, such as the
/// events of a watch. It is judged after the run, when the specification has every revision.
#pragma once

#include <functional>
#include <string>

namespace atomix::sim {

struct specified_keys;

/// Returns what is wrong, or an empty string. The function owns all that it uses.
using fault_finder = std::function<std::string(const specified_keys&)>;

struct store_claim {
  std::string store;  ///< a store that is never deleted
  std::string check;
  std::string client;
  fault_finder find_fault;
};

using claim_sink = std::function<void(store_claim)>;

}  // namespace atomix::sim
