// SPDX-License-Identifier: Apache-2.0
/// \file Answers to those who ask a replica for its status.
#pragma once

#include "actors/gateway/gateway_requests.hpp"

namespace atomix::actors {

/// `connection` gets an answer that is not older than this call.
void answer_status(gateway_self self, status_wanted wanted);

}  // namespace atomix::actors
