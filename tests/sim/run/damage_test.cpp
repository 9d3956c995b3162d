// SPDX-License-Identifier: Apache-2.0
// Runs in which any byte of any file is damaged.
#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/run/cluster_system.hpp"

#include <gtest/gtest.h>

#include <set>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::damage_test {
namespace {

TEST(damaged_files, are_repaired_by_running_and_by_starting_replicas) {
  std::set<probe> missing{probe::log_sealed, probe::damage_mended, probe::damaged_member_admitted};
  run_options options = catalog_run();
  options.time = 12 * second;
  options.clients = 2;
  options.about = describe_catalog({.focus = run_focus::none});
  options.faults = {fault_kind::damaged_file, fault_kind::isolated};
  for (options.seed = 1; options.seed <= 8; ++options.seed) {
    options.nodes = options.seed % 2 == 0 ? 5 : 3;
    const run_report report = clean_run(options);
    std::erase_if(missing, [&](probe p) {
      return counts_of(report).probed[static_cast<std::size_t>(p)] != 0;
    });
  }
  EXPECT_TRUE(missing.empty());
}

}  // namespace
}  // namespace atomix::sim::damage_test
