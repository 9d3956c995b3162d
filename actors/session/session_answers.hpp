// SPDX-License-Identifier: Apache-2.0
/// \file What comes in through a session's connection: answers, events, and the cluster's word on
/// the session itself.
#pragma once

#include "actors/session/session_state.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <string>

namespace atomix::actors {

void on_responses(session_self self, wire::ResponseBatch& batch);

}  // namespace atomix::actors
