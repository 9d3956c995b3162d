// SPDX-License-Identifier: Apache-2.0
/// \file Runs any Linux program for x86-64 as a node of an experiment, unmodified.
///
///     experiment{}.without_cluster().nodes(
///         "db", 1, testing::command("python3 db.py", {.calls = "register"}));
#pragma once

#include "sim/guest/settings/command_options.hpp"
#include "sim/testing/testing.hpp"

#include <string>

namespace atomix::testing {

/// Returns a program for `experiment::nodes`, which runs `line` with `sh`. The threads, clocks,
/// random numbers and files of all its processes belong to the seed. Mistakes, and a host that
/// cannot run guests, are reported in the test's result.
///
/// With ATOMIX_TRACE_CALLS=1 the trace shows each system call. ATOMIX_CORES_AT=2.5s writes a core
/// file of each process at that moment of the trace.
[[nodiscard]] program_function command(std::string line, command_options how = {});

}  // namespace atomix::testing
