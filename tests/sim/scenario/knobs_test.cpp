// SPDX-License-Identifier: Apache-2.0
// Sizes, limits and timeouts: drawn for some runs, written to files, set back by shrinkers.
#include "sim/service/scenario/knobs.hpp"

#include "sim/run/scenario/scenario_reductions.hpp"
#include "sim/service/run/catalog_files.hpp"
#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/scenario/drawn_scenario.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "tests/sim/run/clean_run.hpp"

namespace atomix::sim {
namespace {

std::map<std::string, std::uint64_t> values_of(const cluster_options& o) {
  std::map<std::string, std::uint64_t> values;
  each_knob(o, [&](const number_field& knob, const auto& number) { values[knob.name] = number; });
  return values;
}

/// Everything at its least.
scenario tiny(std::uint64_t seed) {
  const auto& all = all_fault_kinds();
  scenario s = draw_scenario({seed, 6 * second, 5, 3, {all.begin(), all.end()}, false});
  s.network = {};
  cluster_of(s).timing.election_ticks = 5;
  cluster_of(s).timing.heartbeat_ticks = 1;
  cluster_of(s).timing.append_bytes_max = 1;
  cluster_of(s).timing.inflight_bytes_max = 1;
  cluster_of(s).timing.cache_bytes_max = 1;
  cluster_of(s).segment_bytes = 4U << 10U;
  cluster_of(s).sessions = {8, 4};
  // This cluster commits under a hundred entries a second. Shorter sessions would expire in its
  // queue.
  cluster_of(s).session_timeout_ms =
      std::max<std::uint64_t>(cluster_of(s).session_timeout_ms, 2'500);
  cluster_of(s).space_bytes = cluster_of(s).small_disks = 0;
  cluster_of(s).grain = 5 * millisecond;
  cluster_of(s).step = 25 * microsecond;
  return s;
}

TEST(knobs, a_steady_long_link_has_the_usual_window) {
  int runs = 0;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const scenario s = draw_scenario({seed, 6 * second, 3, 1, {fault_kind::long_link}, false});
    if (distant_window_until(s, s.time).end == 0) continue;
    if (s.faults.faults.front().start + s.faults.faults.front().duration != s.time) continue;
    ++runs;
    const auto values = values_of(cluster_of(s));
    EXPECT_EQ(values.at("paced_window_bytes") + values.at("paced_idle_ms"), 0U) << seed;
    EXPECT_EQ(cluster_of(s).frame_bytes_max, cluster_options{}.frame_bytes_max) << seed;
  }
  EXPECT_GT(runs, 10);
}

TEST(knobs, each_is_usual_in_many_runs_and_turned_in_many_others) {
  const auto usual = values_of({});
  std::map<std::string, int> as_usual;
  std::map<std::string, int> turned;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    const std::set<fault_kind> kinds{fault_kind::power_loss};
    const scenario drawn = draw_scenario({seed, 1 * second, 5, 3, kinds, false});
    EXPECT_TRUE(are_sound(cluster_of(drawn)));
    for (const auto& [name, value] : values_of(cluster_of(drawn))) {
      if (value == usual.at(name)) ++as_usual[name];
      if (value != usual.at(name)) ++turned[name];
    }
  }
  ASSERT_EQ(usual.size(), knob_values({}).size());
  for (const auto& [name, value] : usual) {
    EXPECT_GT(as_usual[name], 40) << name;
    const bool is_costly = name == "space_bytes" || name == "small_disks";
    EXPECT_GT(turned[name], is_costly ? 3 : 20) << name;
  }
}

// Else clients wait for each other: with 5 ms a hop a call of seed 1164 took 1.7 s, without fault.
TEST(knobs, an_entry_at_a_time_is_sent_only_where_hops_are_short) {
  int short_ones = 0;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    const scenario drawn = draw_scenario({seed, 1 * second, 5, 3, {}, false});
    const auto& t = cluster_of(drawn).timing;
    if (t.append_bytes_max > 1 && t.inflight_bytes_max > 1) continue;
    ++short_ones;
    EXPECT_LE(cluster_of(drawn).grain, 1 * millisecond) << "seed " << seed;
    EXPECT_LE(drawn.network.base, 400 * microsecond) << "seed " << seed;
  }
  EXPECT_GT(short_ones, 20);
}

TEST(knobs, limits_of_sessions_are_not_drawn_for_programs_of_users) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const scenario drawn = draw_scenario({seed, 1 * second, 5, 3, {}, false, 1});
    EXPECT_EQ(cluster_of(drawn).sessions.replies_max, resources::session_limits{}.replies_max);
  }
}

TEST(knobs, with_the_least_of_everything_the_promises_hold) {
  cluster_counts all;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const run_report report = clean_run(tiny(seed));
    all.clients.acknowledged += counts_of(report).clients.acknowledged;
    for (const auto& [point, count] : counts_of(report).points)
      all.points[point] += count;
  }
  EXPECT_GT(all.clients.acknowledged, 1'000U);
  EXPECT_GT(all.points["log.segment_switched"], 100U);
}

TEST(knobs, with_each_start_cut_by_a_power_loss_the_promises_hold) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const std::set<fault_kind> kinds{fault_kind::power_loss, fault_kind::killed};
    scenario s = draw_scenario({seed, 6 * second, 3, 2, kinds, false});
    cluster_of(s).starts_until_cut = 1;
    const run_report report = clean_run(s);
    EXPECT_GT(counts_of(report).clients.acknowledged, 10U) << "seed " << seed;
  }
}

TEST(knobs, are_stored_in_files_and_missing_ones_have_defaults) {
  const scenario written = tiny(3);
  std::string text = to_json({written, "", "", ""});
  const auto read = parse_repro(text);
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(values_of(cluster_of(read->what)), values_of(cluster_of(written)));
  const std::string line = "  \"segment_bytes\": 4096,\n";
  const auto at = text.find(line);
  ASSERT_NE(at, std::string::npos);
  text.erase(at, line.size());
  const auto older = parse_repro(text);
  ASSERT_TRUE(older.ok()) << older.status();
  EXPECT_EQ(cluster_of(older->what).segment_bytes, cluster_options{}.segment_bytes);
}

TEST(knobs, timeouts_that_do_not_fit_together_are_refused) {
  scenario s = tiny(3);
  cluster_of(s).timing.heartbeat_ticks = 5;
  EXPECT_TRUE(absl::IsInvalidArgument(parse_repro(to_json({s, "", "", ""})).status()));
}

TEST(knobs, are_set_back_all_together_or_one_by_one) {
  scenario s = tiny(3);
  cluster_of(s) = {};
  EXPECT_TRUE(more_usual(s).empty());
  cluster_of(s).timing.append_bytes_max = 1;
  cluster_of(s).segment_bytes = 4U << 10U;
  const auto found = more_usual(s);
  ASSERT_EQ(found.size(), 3U);
  EXPECT_EQ(values_of(cluster_of(found[0])), values_of({}));
  EXPECT_EQ(cluster_of(found[1]).segment_bytes, cluster_of(s).segment_bytes);
  EXPECT_EQ(cluster_of(found[2]).timing.append_bytes_max, 1U);
  // The other timeout would be too long for it.
  cluster_of(s) = {};
  cluster_of(s).timing.election_ticks = 5;
  cluster_of(s).timing.heartbeat_ticks = 1;
  EXPECT_EQ(more_usual(s).size(), 2U);
}

}  // namespace
}  // namespace atomix::sim
