// SPDX-License-Identifier: Apache-2.0
/// \file One client sends seconds of slow commands and queries at once. There must be no election,
/// no session may expire, and another client must not wait for all of it.
#pragma once

#include "sim/service/operator/context/operator_context.hpp"

namespace atomix::sim {

/// Requires: the history is judged. Lets the world run.
void run_greedy_client(operator_context& context, const fault& f);

}  // namespace atomix::sim
