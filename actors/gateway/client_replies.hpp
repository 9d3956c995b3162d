// SPDX-License-Identifier: Apache-2.0
/// \file Passes the results of the applier on to clients: replies, events and session changes.
#pragma once

#include "actors/gateway/gateway_state.hpp"

namespace atomix::actors {

void on_applied(gateway_self self, applied_output& out);
void on_answers(gateway_self self, query_answers& in);

}  // namespace atomix::actors
