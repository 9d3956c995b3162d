// SPDX-License-Identifier: Apache-2.0
/// \file Whether a member does its share of the work: the next one may then be restarted.
#pragma once

#include "actors/client.hpp"

#include <string>
#include <vector>

namespace atomix::tools {

struct readiness_check {
  std::string name;
  std::string failure;  ///< empty: passed
};

/// Asks the member's leader, for half a second at most.
[[nodiscard]] std::vector<readiness_check> check_readiness(
    const absl::StatusOr<member_status>& own, const tls_options& tls);

}  // namespace atomix::tools
