// SPDX-License-Identifier: Apache-2.0
/// \file Our cluster in a run: its replicas, clients and operator, and all checks of them.
#pragma once

#include "sim/run/deployment.hpp"
#include "sim/service/run/cluster_system.hpp"

#include <memory>

namespace atomix::sim {

/// `about` and `programs` outlive the result.
[[nodiscard]] std::unique_ptr<deployment> deploy_cluster(
    const run_parts& parts, const cluster_description& about, client_programs& programs);

}  // namespace atomix::sim
