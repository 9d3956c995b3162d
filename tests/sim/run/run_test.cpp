// SPDX-License-Identifier: Apache-2.0
// Whole runs: the same everywhere, clean for many seeds, and not blind.
#include "sim/run/run.hpp"

#include "sim/service/run/cluster_counts.hpp"
#include "sim/service/run/cluster_system.hpp"

#include <absl/strings/str_cat.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <map>
#include <string>
#include <vector>

#include "tests/project_paths.hpp"

namespace atomix::sim {
namespace {

std::string explain(const run_report& report) {
  std::string text;
  for (const violation& v : report.violations)
    absl::StrAppend(&text, show_time(v.at), " ", v.where, ": ", v.property, ": ", v.sentence, "\n");
  return text;
}

std::string one_seed() {
  return program_directory() / "sim_one_seed";
}

/// What another process prints, with `environment` in front of its command line (a variable, and
/// what sets the process up).
std::string output_of(const std::string& environment, const std::string& arguments) {
  const std::string command = absl::StrCat(environment, " ", one_seed(), " ", arguments);
  std::FILE* const pipe = popen(command.c_str(), "r");
  std::string output;
  std::array<char, 256> part{};
  while (pipe != nullptr && std::fgets(part.data(), part.size(), pipe) != nullptr)
    output += part.data();
  if (pipe != nullptr) pclose(pipe);
  return output;
}

/// Whether a run in another process finds something.
bool ends_badly(const std::string& arguments) {
  std::FILE* const pipe = popen(absl::StrCat(one_seed(), " ", arguments).c_str(), "r");
  std::array<char, 256> part{};
  while (pipe != nullptr && std::fgets(part.data(), part.size(), pipe) != nullptr) {
  }
  return pipe == nullptr || pclose(pipe) != 0;
}

TEST(determinism, another_seed_gives_another_trace) {
  run_options options = catalog_run();
  options.time = 2 * second;
  const run_report one = run(options);
  options.seed = 2;
  EXPECT_NE(one.trace_hash, run(options).trace_hash);
}

TEST(determinism, reading_the_trace_changes_nothing) {
  run_options options = catalog_run();
  options.time = 3 * second;
  const run_report silent = run(options);
  std::size_t lines = 0;
  options.trace = [&](const std::string&) {
    ++lines;
  };
  EXPECT_EQ(run(options).trace_hash, silent.trace_hash);
  EXPECT_GT(lines, 1'000U);
}

/// Expects that another process prints these seeds and trace hashes too. Memory that is laid out
/// and filled differently, and an environment of another size, must not matter.
void expect_same_in_another_process(const std::string& hashes, const std::string& arguments) {
  EXPECT_EQ(output_of("MALLOC_PERTURB_=85 setarch -R", arguments), hashes);
}

/// A check that hardly ever applies proves nothing.
void expect_floors_of_checks(const std::vector<check_counts>& runs) {
  using enum conditional;
  const std::map<conditional, std::ptrdiff_t> floors{
      {event_order, 300},
      {close_order, 60},
      {session_expiry, 60},
      {believed_grants, 200},
      {fault_free_window, 10},
      {refusal, 100},
      {snapshot_transfer, 150},
      {catching_up, 300},
      {lease_deadline, 20},
      {shards_run, 20},
      {given_up_removal, 30},
      {logged_error, 80},
      {log_sealed, 100},
      {scrubbed_disk, 20},
      {log_growth, 150},
      {log_cut, 150},
      {peers_reconnect, 100},
      // These need a wrong refusal, models or etcd's port, or are rare.
      {relayed_refusal, 0},
      {models, 0},
      {old_passwords, 0},
      {revoked_watch, 0},
      {forged_index, 0}};
  for (std::size_t i = 0; i < conditional_checks; ++i) {
    const auto floor = floors.find(static_cast<conditional>(i));
    EXPECT_GE(
        std::ranges::count_if(runs, [i](const check_counts& run) { return run[i].checked != 0; }),
        floor == floors.end() ? 1 : floor->second)
        << check_name(i);
  }
  check_count sessions;
  for (const check_counts& run : runs) {
    sessions.checked += run[static_cast<std::size_t>(event_order)].checked;
    sessions.exempt += run[static_cast<std::size_t>(event_order)].exempt;
  }
  EXPECT_GE(sessions.checked, 9 * sessions.exempt);
}

TEST(campaign, seeds_are_clean_and_the_same_in_another_process) {
  cluster_counts all;
  std::map<fault_kind, std::uint64_t> fired;
  std::map<fault_kind, std::uint64_t> mattered;
  std::string hashes;
  std::vector<check_counts> checks;
  for (std::uint64_t seed = 1; seed <= 406; ++seed) {
    run_options options = catalog_run();
    options.seed = seed;
    options.time = 12 * second;
    options.nodes = options.clients = 0;  // drawn
    // The focus is drawn too, as in one_seed.cpp.
    if (seed > 250 && seed <= 320) options.about = describe_catalog({.focus = std::nullopt});
    // Other runs seldom replace a member.
    if (seed > 400) options.about = describe_catalog({.focus = run_focus::members});
    const run_report report = run(options);
    ASSERT_TRUE(report.ok()) << "seed " << seed << "\n" << explain(report);
    // The test sim.all_traces of the full run compares all of them.
    if (seed > 230 && seed <= 260)
      absl::StrAppend(&hashes, seed, " ", absl::Hex(report.trace_hash, absl::kZeroPad16), "\n");
    all.clients.acknowledged += counts_of(report).clients.acknowledged;
    checks.push_back(counts_of(report).checks);
    all.elections += counts_of(report).elections;
    all.restarts += counts_of(report).restarts;
    for (const auto& [kind, count] : report.fired)
      fired[kind] += count;
    for (const auto& [kind, count] : report.mattered)
      mattered[kind] += count;
    for (std::size_t i = 0; i < probes; ++i)
      all.probed[i] += counts_of(report).probed[i];
  }
  expect_same_in_another_process(hashes, "231 260 12");
  expect_floors_of_checks(checks);
  // The rarest situations take thousands of runs.
  EXPECT_LT(std::count(all.probed.begin(), all.probed.end(), 0U), 12);
  // Faults that never happen, and clients that never get anything done, prove nothing.
  EXPECT_GT(all.clients.acknowledged, 60'000U);
  EXPECT_GT(all.elections, 400U);
  EXPECT_GT(all.restarts, 200U);
  for (const fault_kind kind : all_fault_kinds())
    EXPECT_GT(fired[kind], 10U) << to_string(kind);
  for (const fault_kind kind : all_fault_kinds()) {
    EXPECT_GT(mattered[kind], 3U) << to_string(kind);
    EXPECT_LE(mattered[kind], fired[kind]) << to_string(kind);
  }
}

TEST(planted_bug, disks_that_lie_about_syncs_are_found) {
  std::size_t found = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const std::string arguments = absl::StrCat(seed, " ", seed, " 10 lie 2>/dev/null");
    if (ends_badly(arguments)) ++found;
  }
  EXPECT_GE(found, 8U);
}

TEST(planted_bug, the_same_seeds_are_clean_without_it) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    run_options options = catalog_run();
    options.seed = seed;
    options.time = 10 * second;
    options.faults = {fault_kind::blackout, fault_kind::power_loss};
    const run_report report = run(options);
    ASSERT_TRUE(report.ok()) << "seed " << seed << "\n" << explain(report);
  }
}

}  // namespace
}  // namespace atomix::sim
