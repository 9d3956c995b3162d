// SPDX-License-Identifier: Apache-2.0
#include "sim/run/scenario/format_1.hpp"
#include "sim/world/plans/fault_list.hpp"
#include "sim/world/plans/plan_file.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace atomix::sim::fault_names_test {
namespace {

std::map<std::string, std::string> former_names() {
  return {
      {"killed", "kill"},
      {"stopped", "stop"},
      {"paused", "pause"},
      {"client-stalled", "stall"},
      {"power-loss", "power-cut"},
      {"isolated", "isolate"},
      {"failed-sync", "fail-sync"},
      {"failed-write", "fail-write"},
      {"process-killed", "process-kill"},
      {"process-stopped", "process-stop"},
      {"process-power-loss", "process-power-cut"},
      {"process-failed-sync", "process-fail-sync"},
      {"process-failed-write", "process-fail-write"},
  };
}

std::string suggestion_in(const absl::Status& error) {
  const std::string text{error.message()};
  const std::string question = "Did you mean \"";
  const std::size_t at = text.find(question);
  if (at == std::string::npos) return "";
  const std::size_t from = at + question.size();
  return text.substr(from, text.find('"', from) - from);
}

TEST(fault_names, a_former_name_is_refused_with_the_present_one) {
  for (const auto& [former, present] : former_names()) {
    EXPECT_TRUE(parse_fault_kinds(present).ok()) << present;
    EXPECT_EQ(suggestion_in(parse_fault_kinds(former).status()), present);
    if (former.starts_with("process-")) continue;  // a step names a client instead
    const auto plan = parse_plan("[[step]]\n" + former + " = 'n1'", "plan.toml");
    EXPECT_EQ(suggestion_in(plan.status()), present);
  }
}

TEST(fault_names, only_a_near_name_is_suggested) {
  EXPECT_EQ(suggestion_in(parse_fault_kinds("isolated-leeder").status()), "isolated-leader");
  EXPECT_EQ(suggestion_in(parse_fault_kinds("all,-clok-jump").status()), "clock-jump");
  EXPECT_EQ(suggestion_in(parse_fault_kinds("earthquake").status()), "");
}

TEST(fault_names, scenario_files_of_format_1_may_have_either_name) {
  for (const auto& [former, present] : former_names()) {
    for (const std::string& stored : {former, present}) {
      nlohmann::json file{{"format", 1}};
      file["faults"][0]["kind"] = stored;
      convert_format_1(file, system_settings{}, {});
      EXPECT_EQ(file["faults"][0]["kind"], present);
    }
  }
}

}  // namespace
}  // namespace atomix::sim::fault_names_test
