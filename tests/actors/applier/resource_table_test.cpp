// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/resource_table.hpp"

#include <gtest/gtest.h>

namespace atomix::actors::resource_table_test {
namespace {

TEST(resource_table, the_end_of_a_session_does_not_wake_a_free_lock) {
  resource_table table;
  table.add(1, resources::make_machine_host("lock")->dormant());
  table.add_task(1, {resources::task_kind::session_closed, index_t{5}, session_id{2}, 0, {}});
  EXPECT_TRUE(table.busy().empty());
  table.add_task(1, {resources::task_kind::command, index_t{6}, session_id{3}, 1, {}});
  table.add_task(1, {resources::task_kind::session_closed, index_t{7}, session_id{3}, 0, {}});
  EXPECT_EQ(table.busy().at(1).tasks.size(), 2U);
}

TEST(resource_table, the_time_of_day_reaches_lists_of_tasks_that_this_run_may_have_changed) {
  resource_table table;
  for (const resource_number number : {1U, 2U, 3U, 4U})
    table.add(number, resources::make_machine_host("tasks"));
  table.add(5, resources::make_machine_host("counter"));
  for (const resource_number number : {1U, 5U})
    table.add_task(number, {resources::task_kind::command, index_t{6}, session_id{3}, 1, {}});
  table.update(2, log_time{20}, 0);
  table.add_task(3, {resources::task_kind::deleted, index_t{7}, {}, 0, {}});
  table.announce_time_of_day({index_t{8}, log_time{20}}, 1'000);
  std::vector<resource_number> told;
  for (const auto& [number, work] : table.busy())
    if (work.tasks.back().kind == resources::task_kind::time_of_day) told.push_back(number);
  EXPECT_EQ(told, (std::vector<resource_number>{1, 2}));
}

}  // namespace
}  // namespace atomix::actors::resource_table_test
