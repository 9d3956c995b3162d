// SPDX-License-Identifier: Apache-2.0
/// \file The fault `changed-state`: a resource is emptied in the memory of one member, or a bit of
/// it flips. No entry follows, so only the quiet rounds of the members can find that.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

namespace atomix::sim {

/// Does nothing unless the cluster is at rest. Lets the world run. The member stays wrong or down.
void change_state_in_memory(operator_context& context, const fault& f);

}  // namespace atomix::sim
