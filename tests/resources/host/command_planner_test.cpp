// SPDX-License-Identifier: Apache-2.0
#include "resources/host/command_planner.hpp"

#include "resources/lock/machine.hpp"

#include <gtest/gtest.h>

namespace atomix::resources::command_planner_test {
namespace {

struct planner_test : testing::Test {
  command_plan plan(call_target target, const std::string& operation) {
    const task command{task_kind::command, index_t{9}, session_id{1}, 1, shared_bytes{operation}};
    return planner.plan(names, target, command, log_time{});
  }

  command_planner planner{builtin_machines()};
  directory names;
  std::string acquire = encode_op<lock::machine::commands>(lock::proto::Acquire{});
  std::string release = encode_op<lock::machine::commands>(lock::proto::Release{});
};

TEST_F(planner_test, only_a_command_that_is_no_undo_or_deletion_creates_a_resource) {
  EXPECT_TRUE(plan({"l", "lock"}, release).reply);
  EXPECT_TRUE(plan({"l", "lock"}, "").reply);
  EXPECT_EQ(names.size(), 0U);
  EXPECT_NE(plan({"l", "lock"}, acquire).created, nullptr);
  EXPECT_EQ(plan({"l", "lock"}, release).resource, 1U);
  EXPECT_EQ(plan({"l", "lock"}, "").work.kind, task_kind::deleted);
  EXPECT_EQ(plan({"l", "lock"}, acquire).resource, 2U);
}

// Sessions cache these texts, so they are part of the state that replicas compare.
TEST_F(planner_test, refusals_keep_their_texts) {
  ASSERT_FALSE(plan({"l", "lock"}, acquire).reply);
  EXPECT_EQ(plan({"", "lock"}, acquire).reply->error, "a resource needs a name");
  EXPECT_EQ(
      plan({"l", "map"}, "").reply->error, "inconsistent resource type: 'l' is a lock, not a map");
  planner.enable_only({"map"});
  EXPECT_EQ(
      plan({"k", "lock"}, acquire).reply->error,
      "unknown resource type 'lock': the servers do not have it");
}

}  // namespace
}  // namespace atomix::resources::command_planner_test
