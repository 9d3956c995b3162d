// SPDX-License-Identifier: Apache-2.0
// Runs in which members restart between a request and its answer.
#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/run/cluster_system.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"
#include "sim/service/wire/exchange.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::exchanges_test {
namespace {

TEST(exchanges, each_kind_is_interrupted_on_both_sides) {
  std::set<std::string> missing;
  for (std::size_t i = 0; i < exchanges; ++i) {
    for (const char* const side : {".asker", ".answerer"})
      missing.insert("exchange." + std::string{to_string(static_cast<exchange>(i))} + side);
  }
  run_options options = catalog_run();
  options.time = 12 * second;
  options.nodes = 3;
  options.clients = 2;
  options.calm_end = false;  // campaigns judge whole runs
  options.faults = {
      fault_kind::interrupted_exchange,
      fault_kind::isolated,
      fault_kind::emptied_disk,
      fault_kind::removed_member,
      fault_kind::transferred_leader};
  for (options.seed = 1; options.seed <= 400 && !missing.empty(); ++options.seed) {
    options.about = describe_catalog(
        {.focus = options.seed % 2 == 0 ? run_focus::snapshots : run_focus::members});
    scenario drawn = scenario_of(options);
    cluster_of(drawn).member_readers = 0b11;  // followers then ask for read indexes
    const run_report report = expect_no_violations(run(drawn, options), drawn.seed);
    for (const auto& [point, times] : counts_of(report).points)
      missing.erase(point);
  }
  EXPECT_EQ(missing, std::set<std::string>{});
}

}  // namespace
}  // namespace atomix::sim::exchanges_test
