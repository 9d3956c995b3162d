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

}  // namespace
}  // namespace atomix::actors::resource_table_test
