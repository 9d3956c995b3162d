// SPDX-License-Identifier: Apache-2.0
// For tests of experiments that fail.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "tests/sim/testing/bank_program.hpp"

namespace bank {

inline simulated::options seeds(std::size_t count) {
  simulated::options how;
  how.runs = count;
  how.time = std::chrono::seconds{10};
  how.directory = testing::TempDir();
  return how;
}

/// What every failure must come with.
inline void expect_replayable(const simulated::experiment_maker& what, const simulated::result& r) {
  ASSERT_FALSE(r.ok());
  ASSERT_TRUE(r.smallest.has_value()) << r;
  EXPECT_EQ(r.shown->claim, r.found->claim);
  const auto again = simulated::replay(what, r.repro);
  ASSERT_FALSE(again.ok());
  EXPECT_EQ(again.found->claim, r.found->claim);
  EXPECT_EQ(again.found->sentence, r.shown->sentence);
  const std::string text = r.text();
  EXPECT_NE(text.find("ATOMIX_SEED=" + std::to_string(r.seed)), std::string::npos) << text;
  EXPECT_NE(text.find("ATOMIX_REPLAY=" + r.repro_file), std::string::npos) << text;
}

inline std::size_t lines_of(const simulated::plan& p) {
  const std::string text = p.to_string();
  return static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
}

}  // namespace bank
