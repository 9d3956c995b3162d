// SPDX-License-Identifier: Apache-2.0
/// \file The scenario files of runs of the catalog, and the tests that are made of them.
#pragma once

#include "sim/run/scenario/scenario_file.hpp"
#include "sim/service/run/cluster_system.hpp"

#include <string>
#include <string_view>

namespace atomix::sim {

[[nodiscard]] inline std::string to_json(const repro& r) {
  return to_json(r, *describe_catalog());
}

[[nodiscard]] inline absl::StatusOr<repro> parse_repro(std::string_view text) {
  return parse_repro(text, *describe_catalog());
}

/// Returns a GoogleTest file with the test `name`, which runs `r` and expects no violation. So it
/// fails until the bug is fixed. The test plants the same bug as `r`, if any.
[[nodiscard]] std::string to_test(const repro& r, const std::string& name);

}  // namespace atomix::sim
