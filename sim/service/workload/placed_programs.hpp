// SPDX-License-Identifier: Apache-2.0
/// \file Puts users' programs on the hosts of a run, with sessions whose calls are recorded.
#pragma once

#include "sim/service/cluster/cluster.hpp"
#include "sim/service/history/client_history.hpp"
#include "sim/world/nodes/user_processes.hpp"

#include <span>

namespace atomix::sim {

/// Requires: no replica runs yet, and the network has only the hosts of the cluster. The clients of
/// the history are those of the cluster, the replicas if programs embed them, and the nodes.
void place_programs(
    std::span<const process_program> programs,
    cluster& c,
    client_history& book,
    user_processes& into);

}  // namespace atomix::sim
