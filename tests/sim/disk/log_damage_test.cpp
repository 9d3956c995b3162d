// SPDX-License-Identifier: Apache-2.0
// What media do to a log by themselves: always noticed, wherever it is, and repaired.
#include "sim/service/damage/log_damage.hpp"

#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/run/cluster_system.hpp"
#include "sim/service/scenario/cluster_scenario.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <string>

#include "tests/sim/disk/small_log.hpp"
#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim::log_damage_test {
namespace {

/// Entries of various sizes in several segments, votes between them, one batch each.
void write_log(disk& d) {
  raft::opened_log opened;
  auto log = raft::log::open(d, options_of_log(), opened);
  ASSERT_TRUE(log.ok()) << log.status();
  for (std::uint64_t i = 1; i <= 60; ++i) {
    raft::save_batch batch;
    batch.state_changed = i % 5 == 1;
    batch.state = {term_t{1 + i / 5}, node_id{i}};
    raft::entry e;
    e.id = {term_t{1 + i / 5}, index_t{i}};
    e.data = shared_bytes{std::string(i * 37 % 300, 'x')};
    batch.entries.push_back(std::move(e));
    ASSERT_TRUE((*log)->append({batch}).ok());
  }
  d.complete_syncs();
}

absl::Status start(disk& d) {
  raft::opened_log opened;
  return raft::log::open(d, options_of_log(), opened).status();
}

struct log_damage_test : testing::TestWithParam<damage_kind> {};

TEST_P(log_damage_test, is_noticed_wherever_it_is_and_hidden_from_the_checks) {
  std::size_t inflicted = 0;
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    disk d{prng{1}};
    write_log(d);
    d.crash();
    const auto harm = damage_log(d, GetParam(), prng{seed});
    if (!harm) continue;
    ++inflicted;
    const absl::Status refused = start(d);
    ASSERT_FALSE(refused.ok()) << harm->words;
    EXPECT_EQ(absl::IsDataLoss(refused), GetParam() != damage_kind::bad_sector) << refused;
    EXPECT_NE(refused.message().find("/data/"), std::string::npos) << refused;
    const auto without = recover_copy(d);
    ASSERT_TRUE(without.ok()) << without.status();
    EXPECT_EQ(without->recovered.entries.size(), 60U);
  }
  EXPECT_GT(inflicted, 100U);
}

// A running process reads its log only for lagging followers.
TEST_P(log_damage_test, is_never_read_as_something_else) {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    disk d{prng{1}};
    write_log(d);
    raft::opened_log opened;
    auto log = raft::log::open(d, options_of_log(), opened);
    ASSERT_TRUE(log.ok()) << log.status();
    d.complete_syncs();
    if (!damage_log(d, GetParam(), prng{seed})) continue;
    for (std::uint64_t i = 1; i <= 60; ++i) {
      const auto read = (*log)->read(index_t{i}, 1);
      if (!read.ok()) continue;
      ASSERT_EQ(read->front().data.view(), std::string(i * 37 % 300, 'x'));
    }
  }
}

INSTANTIATE_TEST_SUITE_P(
    kinds,
    log_damage_test,
    testing::Values(damage_kind::flipped_bit, damage_kind::stray_write, damage_kind::bad_sector));

TEST(damage, spares_a_log_that_is_too_short) {
  disk d{prng{1}};
  EXPECT_FALSE(damage_log(d, damage_kind::flipped_bit, prng{1}));
}

TEST(damage, an_unreadable_sector_goes_with_its_file) {
  disk d{prng{1}};
  write_log(d);
  const auto harm = damage_log(d, damage_kind::bad_sector, prng{1});
  ASSERT_TRUE(harm);
  ASSERT_TRUE(d.rename(harm->path, "/data/aside").ok());
  EXPECT_EQ(d.corrupted_files().begin()->first, "/data/aside");
  ASSERT_TRUE(d.remove("/data/aside").ok());
  EXPECT_TRUE(d.corrupted_files().empty());
}

TEST(damage, is_repaired_by_the_members) {
  probe_counts reached{};
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    run_options options = catalog_run();
    options.seed = seed;
    options.time = 10 * second;
    options.faults = {fault_kind::bit_rot, fault_kind::stray_write, fault_kind::bad_sector};
    const run_report report = clean_run(options);
    std::ranges::transform(reached, counts_of(report).probed, reached.begin(), std::plus{});
  }
  for (const probe each : {probe::damage_mended, probe::damaged_member_admitted})
    EXPECT_GT(reached.at(static_cast<std::size_t>(each)), 0U);
}

// No server can turn repair off, so no run may.
TEST(damage, a_run_of_users_programs_seals_and_is_checked_like_ours) {
  run_options options = catalog_run();
  options.time = 10 * second;
  options.faults = {};
  const auto about = describe_catalog();
  about->is_users = true;
  options.about = about;
  scenario idle = scenario_of(options);
  idle.calls.clear();
  cluster_of(idle).session_timeout_ms = 20'000;  // rare keep-alives leave the log idle
  const run_report report = expect_no_violations(run(idle, options), idle.seed);
  EXPECT_GT(counts_of(report).probed.at(static_cast<std::size_t>(probe::log_sealed)), 0U);
  EXPECT_GT(
      counts_of(report).checks.at(static_cast<std::size_t>(conditional::log_sealed)).checked, 0U);
}

TEST(damage, a_lost_disk_is_gone_for_good_and_the_others_go_on) {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    run_options options = catalog_run();
    options.seed = seed;
    options.time = 10 * second;
    options.nodes = 5;
    options.faults = {fault_kind::lost_disk, fault_kind::killed};
    const run_report report = clean_run(options);
    const auto fired = report.fired.find(fault_kind::lost_disk);
    EXPECT_EQ(counts_of(report).lost, fired == report.fired.end() ? 0 : fired->second);
    EXPECT_LE(counts_of(report).lost, 2U);
  }
}

TEST(damage, spares_clusters_that_need_every_replica) {
  run_options options = catalog_run();
  options.time = 10 * second;
  options.nodes = 2;
  options.faults = {fault_kind::bit_rot, fault_kind::stray_write, fault_kind::lost_disk};
  const run_report report = run(options);
  EXPECT_TRUE(report.ok());
  EXPECT_TRUE(report.fired.empty());
}

}  // namespace
}  // namespace atomix::sim::log_damage_test
