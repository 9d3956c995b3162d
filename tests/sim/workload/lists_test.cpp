// SPDX-License-Identifier: Apache-2.0
// The program "lists" passes on our store, and fails if its calls are told something wrong.
#include "sim/run/run.hpp"
#include "sim/service/etcd/list_program.hpp"
#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/run/cluster_system.hpp"
#include "sim/service/workload/catalog.hpp"

#include <gtest/gtest.h>

namespace atomix::sim::lists_test {
namespace {

// Makes each tenth transaction that commits look refused.
void hide_commits(program_parts& parts) {
  parts.record =
      [record = parts.record, count = 0](
          std::string_view object, const std::string& f, const checker::value& steps) mutable {
        observed call = record(object, f, steps);
        if (++count % 10 != 0) return call;
        return observed{[call](bool, const checker::value&) mutable { call.failed(); }};
      };
}

TEST(lists, are_judged_with_both_ways_to_the_store) {
  static bool hides = false;  // the catalog keeps its programs
  add_to_catalog(simulated_etcd::list_program_name, [](program_parts parts, client_holdings&) {
    if (hides) hide_commits(parts);
    return simulated_etcd::make_list_program(std::move(parts));
  });
  run_options options = catalog_run();
  options.time = 10 * second;
  options.nodes = 3;
  for (options.seed = 1;; ++options.seed) {
    ASSERT_LT(options.seed, 30U);
    const run_report honest = run(options);
    ASSERT_TRUE(honest.ok()) << honest.violations.front().sentence;
    if (counts_of(honest).clients.port_transactions > 20
        && counts_of(honest).clients.transactions
               > counts_of(honest).clients.port_transactions + 20)
      break;
  }
  hides = true;
  const run_report lied_to = run(options);
  ASSERT_EQ(lied_to.violations.size(), 1U);
  EXPECT_EQ(lied_to.violations.front().property, "consistency of lists");
  EXPECT_NE(lied_to.violations.front().sentence.find("G1a"), std::string::npos);
}

}  // namespace
}  // namespace atomix::sim::lists_test
