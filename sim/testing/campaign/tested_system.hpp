// SPDX-License-Identifier: Apache-2.0
/// \file What a campaign or a search tests.
#pragma once

#include "sim/run/system_under_test.hpp"
#include "sim/testing/result.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace atomix::testing {

struct tested_system {
  std::shared_ptr<const sim::system_description> about;
  /// The runs of `about` add their statistics to this.
  std::shared_ptr<tally> sums = std::make_shared<tally>();
  std::string mistake = {};  ///< why it cannot run; empty if it can
  /// If set, this is called once before the first run, unless there is a mistake.
  std::function<absl::Status()> prepare = {};

  // Only `atomix sim` sets the rest.
  bool disks_lie = false;         ///< see `sim::run_options`
  std::uint64_t until_event = 0;  ///< see `sim::run_options`
  std::string bug = {};           ///< the planted bug, for scenario files
};

}  // namespace atomix::testing
