// SPDX-License-Identifier: Apache-2.0
// Runs with one fault of bandwidth, handshakes or the DNS.
#include "sim/service/scenario/cluster_scenario.hpp"

#include <gtest/gtest.h>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::connecting_test {
namespace {

/// Three replicas and six clients, with random calls. The fault lasts for eight seconds.
run_report clean_run_with(fault_kind kind, std::uint64_t detail) {
  scenario made = cluster_scenario();
  made.seed = 1;
  made.time = 12 * second;
  cluster_of(made).replicas = 3;
  cluster_of(made).clients = 6;
  cluster_of(made).core = ~std::uint64_t{0};
  prng words{1};
  for (sim_time at = second; at < made.time; at += 20 * millisecond)
    made.calls.push_back({at, made.calls.size() % 6, words.below(3), words.next()});
  made.faults.faults.push_back(
      {.kind = kind, .start = 2 * second, .duration = 8 * second, .detail = detail});
  run_report report = clean_run(made);
  EXPECT_EQ(report.mattered[kind], 1U);
  return report;
}

TEST(connecting, clients_keep_their_places_while_handshakes_are_slow) {
  clean_run_with(fault_kind::slow_handshakes, 63);
}

TEST(connecting, members_find_each_other_after_their_addresses_have_changed_hands) {
  for (const std::uint64_t shift : {0U, 1U})
    EXPECT_GT(clean_run_with(fault_kind::stale_dns, shift).network.dials_misled, 0U);
}

TEST(connecting, an_outage_of_the_dns_is_survived) {
  clean_run_with(fault_kind::dns_outage, 0);
}

TEST(connecting, a_thin_link_is_survived) {
  clean_run_with(fault_kind::thin_link, 0);
}

}  // namespace
}  // namespace atomix::sim::connecting_test
