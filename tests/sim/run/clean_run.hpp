// SPDX-License-Identifier: Apache-2.0
/// \file Runs in which each violation is a failure of the test.
#pragma once

#include "sim/run/run.hpp"
#include "sim/service/run/catalog_files.hpp"
#include "sim/service/run/cluster_system.hpp"

#include <gtest/gtest.h>

#include <cstdint>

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
  return expect_no_violations(run(what, catalog_run()), what.seed);
}

}  // namespace atomix::sim
