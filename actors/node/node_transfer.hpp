// SPDX-License-Identifier: Apache-2.0
/// \file The node's part in handing leadership over (thesis 3.10).
#pragma once

#include "actors/node/node.hpp"

namespace atomix::actors {

void on_transfer(node_self self, const hand_over& order);
/// Reports the outcome of a transfer once another member leads, or this one keeps leading.
/// Requires: a transfer is in progress.
void end_hand_over(node_self self);
/// Hands over if this leader's disk has been slow for a while, and that of another member is not.
void leave_slow_disk(node_self self);

}  // namespace atomix::actors
