// SPDX-License-Identifier: Apache-2.0
/// \file The actor that connects the nodes of a cluster. Each node dials every other one and sends
/// on that connection (a link). It receives on the connections that it accepts (from callers).
#pragma once

#include "actors/peers/peers_state.hpp"

namespace atomix::actors {

peers_actor::behavior_type peers(
    peers_self self,
    const world& world,
    const replica_setup& setup,
    const close_connection& close,
    const member_notes& notes);

}  // namespace atomix::actors
