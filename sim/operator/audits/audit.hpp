// SPDX-License-Identifier: Apache-2.0
/// \file An audit compares what clients and operators were told with the state of the cluster.
///
/// Among the faults of a run, a late notice always has an excuse. So an audit has a small cluster
/// of its own. In each round clients make random calls, at most one disturbance happens among them,
/// and then all must agree within the time that the manual gives.
#pragma once

#include "sim/operator/context/operator_context.hpp"

namespace atomix::sim {

/// Plays `cluster_options::audit_rounds`. Requires: the history of the run is judged.
void run_audit(operator_context& context);

}  // namespace atomix::sim
