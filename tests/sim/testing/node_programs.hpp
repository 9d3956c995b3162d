// SPDX-License-Identifier: Apache-2.0
// For tests of users' own nodes.
#pragma once

#include "sim/testing/testing.hpp"

#include <gtest/gtest.h>

#include <string>

namespace own_nodes {

namespace simulated = atomix::testing;
using atomix::context;
using main_task = atomix::task<absl::Status>;

inline simulated::options runs_with(const std::string& faults, std::size_t runs = 10) {
  simulated::options how;
  how.runs = runs;
  how.time = std::chrono::seconds{10};
  how.faults = faults;
  how.shrink_runs = 0;
  how.directory = testing::TempDir();
  return how;
}

inline simulated::experiment servers(std::size_t count, const atomix::program_function& main) {
  return simulated::experiment{}.without_cluster().nodes("server", count, main);
}

inline simulated::result check_servers(
    std::size_t count, const atomix::program_function& main, const simulated::options& how) {
  return simulated::check([&] { return servers(count, main); }, how);
}

inline main_task stay(context& c) {
  co_return co_await c.stop_requested();
}

}  // namespace own_nodes
