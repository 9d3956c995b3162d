// SPDX-License-Identifier: Apache-2.0
/// \file Whether a member does its share of the work: the next one may then be restarted.
#pragma once

#include "actors/client.hpp"

#include <functional>
#include <string>
#include <vector>

#include "tools/cli/health_watch.hpp"

namespace atomix::tools {

struct readiness_check {
  std::string name;
  std::string failure;  ///< empty: passed
};

/// Judges only this member, against its leader. Waits half a second at most for each answer of the
/// leader, and takes more samples while the member is behind and has not advanced.
[[nodiscard]] std::vector<readiness_check> check_readiness(
    const std::function<absl::StatusOr<member_status>()>& own_status,
    const tls_options& tls,
    health_watch& watch);

}  // namespace atomix::tools
