// SPDX-License-Identifier: Apache-2.0
/// \file Runs in which each violation is a failure of the test.
#pragma once

#include "sim/run/run.hpp"
#include "sim/run/scenario/scenario_file.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <fstream>
#include <sstream>
#include <string>

#include "tests/project_paths.hpp"

namespace atomix::sim {

inline run_report expect_no_violations(run_report report, std::uint64_t seed) {
  for (const violation& v : report.violations) {
    ADD_FAILURE() << "seed " << seed << ", " << show_time(v.at) << " " << v.where << ": "
                  << v.property << ": " << v.sentence;
  }
  return report;
}

inline run_report clean_run(const run_options& options) {
  return expect_no_violations(run(options), options.seed);
}

inline run_report clean_run(const scenario& what) {
  return expect_no_violations(run(what, {}), what.seed);
}

/// Reads the file in tests/sim/scenarios that has the name of the running test.
inline scenario stored_scenario(const std::string& suffix = {}) {
  const std::string test = ::testing::UnitTest::GetInstance()->current_test_info()->name();
  std::ostringstream text;
  text << std::ifstream{source_directory() / "tests/sim/scenarios" / (test + suffix + ".json")}
              .rdbuf();
  return parse_repro(text.str()).value().what;
}

/// Plays the `stored_scenario`. It holds the cluster and faults of a seed that failed, so that
/// changes of the draws leave them alone. A file without calls gets those that `seed_of_calls`
/// draws, by default its own seed.
inline run_report clean_stored_run(
    const std::string& suffix = {}, std::optional<std::uint64_t> seed_of_calls = {}) {
  scenario kept = stored_scenario(suffix);
  const std::uint64_t seed = seed_of_calls.value_or(kept.seed);
  if (kept.calls.empty()) kept.calls = draw_scenario({seed, kept.time, 0, 0, {}, false}).calls;
  return clean_run(kept);
}

}  // namespace atomix::sim
