// SPDX-License-Identifier: Apache-2.0
/// \file Compares what a client was told with the access rules at that place of the log.
#pragma once

#include "sim/service/history/reference_replay.hpp"
#include "sim/service/operator/access/observed_session.hpp"

#include <optional>
#include <string>
#include <vector>

namespace atomix::sim {

struct principal_trail {
  std::string principal;
  const observations* calls = nullptr;
};

struct access_violation {
  std::string principal;
  std::string sentence;
};

/// Applies `entries` to `log`. Returns the first thing that a principal has read, changed or been
/// given without a rule, or was refused in spite of one; an answer that differs from the replay's;
/// or a refused write that has taken effect. Requires: no two writes of a value are equal.
[[nodiscard]] std::optional<access_violation> find_access_violation(
    const std::vector<principal_trail>& trails,
    const std::vector<committed_entry>& entries,
    reference_replay& log,
    const resources::machine_registry& machines);

}  // namespace atomix::sim
