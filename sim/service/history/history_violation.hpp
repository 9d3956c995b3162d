// SPDX-License-Identifier: Apache-2.0
/// \file A violation that a check has found in a history.
#pragma once

#include "sim/service/history/client_history.hpp"

#include <cstddef>
#include <optional>
#include <string>

namespace atomix::sim {

struct history_violation {
  /// The check's name: linearizability, session, events, machines, specification, promptness,
  /// deadlines or log time.
  std::string check;
  std::string sentence;
  std::string client;
  std::optional<std::size_t> call;        ///< position in `client_history::calls`
  std::optional<std::size_t> proof = {};  ///< the earlier call that it contradicts, if there is one
};

/// Builds a violation for a call. `reason` continues a text such as "a command to n, called at 1 s,
/// told index 7 at 2 s:".
[[nodiscard]] history_violation violation_by_call(
    const client_history& book, std::string check, std::size_t position, const std::string& reason);

}  // namespace atomix::sim
