// SPDX-License-Identifier: Apache-2.0
/// \file The actor that serves clients. It holds no state that another replica would need to take
/// over a session.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

gateway_actor::behavior_type gateway(
    gateway_self self,
    const world& world,
    const replica_setup& setup,
    const close_connection& close);

}  // namespace atomix::actors
