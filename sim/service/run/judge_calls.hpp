// SPDX-License-Identifier: Apache-2.0
/// \file Judges the calls of resources when a run is over.
#pragma once

#include "sim/service/history/client_history.hpp"
#include "sim/service/history/log_order_check.hpp"
#include "sim/service/resources/operation_words.hpp"
#include "sim/world/engine/violations.hpp"

namespace atomix::sim {

/// Adds a violation for each call of `book` that the order of the log does not explain.
void add_violations(const client_history& book, const judgement& by_log, findings& found);

/// Adds a violation if the checker's models cannot explain a call of `book`. The models are
/// independent of the state machines and of the order of the log. A history that they cannot decide
/// quickly passes.
void ask_models(const client_history& book, const call_places& places, findings& found);

}  // namespace atomix::sim
