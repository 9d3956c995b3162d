// SPDX-License-Identifier: Apache-2.0
/// \file Runs in which each violation is a failure of the test.
#pragma once

#include "sim/run/run.hpp"
#include "sim/scenario/scenario_file.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <fstream>
#include <sstream>
#include <string>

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

/// Plays tests/sim/scenarios/seed_N.json: the cluster and faults of a seed that failed, kept so
/// that changes of the draws leave them alone. A file without calls gets those that the seed draws.
inline run_report clean_run_of_seed(std::uint64_t seed) {
  std::ostringstream text;
  text << std::ifstream{ATOMIX_SOURCE_DIR "/tests/sim/scenarios/seed_" + std::to_string(seed) + ".json"}.rdbuf();
  scenario kept = parse_repro(text.str()).value().what;
  if (kept.calls.empty()) kept.calls = draw_scenario({seed, kept.time, 0, 0, {}, false}).calls;
  return clean_run(kept);
}

}  // namespace atomix::sim
