// SPDX-License-Identifier: Apache-2.0
// A job scheduler. Every process is a worker, and keeps count of its work in a file. One process is
// elected to plan the jobs. main.cpp runs it for real, scheduler_test.cpp in the simulator.
#pragma once

#include <atomix/context.hpp>

namespace scheduler {

/// Typical mistakes, which the tests find.
enum class bug { none, acts_after_losing_leadership, missing_sync, repeated_submit };

atomix::program_function program(bug planted = bug::none);

}  // namespace scheduler
