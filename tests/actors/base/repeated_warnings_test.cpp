// SPDX-License-Identifier: Apache-2.0
#include "actors/base/repeated_warnings.hpp"

#include "sim/world/engine/process.hpp"

#include <absl/strings/str_cat.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atomix::actors::repeated_warnings_test {
namespace {

struct repeated_warnings_test : testing::Test {
  sim::world at{1};
  sim::process node{at, "n1", sim::local_clock{}};
  std::vector<std::string> lines;
  log_sink log = gather_repeated_warnings(
      node.system(), [this](severity, const std::string& line) { lines.push_back(line); });

  ~repeated_warnings_test() override {
    node.kill();
    log = nullptr;
  }
  std::vector<std::string> new_lines() { return std::exchange(lines, {}); }
  void pass(sim::sim_duration time) { at.run_until(at.now() + time); }
};

using all = std::vector<std::string>;

TEST_F(repeated_warnings_test, the_first_warning_is_logged_at_once_and_similar_ones_in_one_line) {
  for (int port = 5000; port < 5100; ++port)
    log(severity::warning, absl::StrCat("refused 10.0.0.7:", port, ": no hello"));
  EXPECT_EQ(new_lines(), all{"refused 10.0.0.7:5000: no hello"});
  pass(11 * sim::second);
  EXPECT_EQ(new_lines(), all{"refused 10.0.0.7:5099: no hello (99 like this in the last 10 s)"});
}

TEST_F(repeated_warnings_test, after_a_pause_a_warning_is_logged_at_once_again) {
  log(severity::warning, "the disk is slow");
  pass(21 * sim::second);
  log(severity::warning, "the disk is slow");
  EXPECT_EQ(new_lines(), (all{"the disk is slow", "the disk is slow"}));
}

TEST_F(repeated_warnings_test, a_repeated_warning_is_one_line_per_ten_seconds) {
  for (int second = 0; second < 60; ++second) {
    for (int i = 0; i < 20; ++i)
      log(severity::warning, "refused a node");
    pass(1 * sim::second);
  }
  EXPECT_LE(new_lines().size(), 7U);
}

TEST_F(repeated_warnings_test, warnings_about_other_machines_or_reasons_are_not_merged) {
  const all different{
      "refused 10.0.0.7:1: no hello",
      "refused 10.0.0.8:1: no hello",
      "refused [fd00::7]:1: no hello",
      "refused [fd00::8]:1: no hello",
      "refused 10.0.0.7:1: another cluster",
      "no connection to n2",
      "no connection to n3"};
  for (const std::string& one : different)
    log(severity::warning, one);
  EXPECT_EQ(new_lines(), different);
}

TEST_F(repeated_warnings_test, info_and_errors_are_never_merged) {
  for (int term = 1; term <= 3; ++term)
    log(severity::info, absl::StrCat("term ", term));
  log(severity::error, "the disk failed");
  log(severity::error, "the disk failed");
  EXPECT_EQ(new_lines().size(), 5U);
}

TEST_F(repeated_warnings_test, warnings_with_remote_text_use_bounded_memory) {
  for (int i = 0; i < 5000; ++i)
    log(severity::warning, absl::StrCat("refused a node: x", i));
  EXPECT_LE(new_lines().size(), 1001U);
  pass(11 * sim::second);
  EXPECT_EQ(new_lines().size(), 1U);
}

}  // namespace
}  // namespace atomix::actors::repeated_warnings_test
