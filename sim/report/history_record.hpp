// SPDX-License-Identifier: Apache-2.0
/// \file A history from a file as the record of a run, so that the page can draw it.
#pragma once

#include "sim/world/record/record.hpp"

namespace atomix::sim {

/// The calls are the history's operations, in their order. Each process has a lane; if there are
/// many, a lane is used again once its process has ended. The nemesis' events become faults.
/// A history without times, or with times that contradict its order, gets a millisecond for each
/// event.
[[nodiscard]] run_record record_of_history(const checker::history& h);

}  // namespace atomix::sim
