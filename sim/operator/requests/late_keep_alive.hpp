// SPDX-License-Identifier: Apache-2.0
/// \file A drill after the faults: a session stays silent through two changes of leader, and so
/// becomes overdue. The leader must close it, unless a sign of life comes first. Clients give up
/// earlier than that, so their messages arrive at this moment only after rare delays.
#pragma once

#include "sim/operator/requests/admin_client.hpp"

namespace atomix::sim {

/// Lets the world run. The history of the run must have been checked before.
void send_late_keep_alive(operator_context& context, admin_client& admin, const fault& f);

}  // namespace atomix::sim
