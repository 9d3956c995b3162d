// SPDX-License-Identifier: Apache-2.0
#include "server/admin/resource_tables.hpp"

#include <gtest/gtest.h>

namespace atomix::server {
namespace {

TEST(resource_tables, types_of_users_share_the_last_table) {
  member_status status;
  status.holders.push_back({"baton", "b", "session 3", 7, 2});
  status.summaries.push_back({"bank", "main", {{"accounts", 12}}});
  status.summaries.push_back({"plain", "p"});
  overview view;
  add_resource_tables(status, view);
  EXPECT_EQ(view.tables.back().title, "others");
  EXPECT_EQ(
      json_text(view.tables.back().rows),
      R"([{"resource":"main","type":"bank","details":"accounts: 12"},)"
      R"({"resource":"b","type":"baton","details":"holder: session 3, token: 7, count: 2"},)"
      R"({"resource":"p","type":"plain","details":null}])");
}

TEST(resource_tables, a_list_that_was_cut_is_named_in_the_summary) {
  member_status status;
  status.summaries.resize(resource_holder::reported_max, {"queue", "q"});
  status.summaries.push_back({"map", "m"});
  overview view;
  add_resource_tables(status, view);
  EXPECT_EQ(view.summary, " Only the oldest 200 queues are shown.");
}

}  // namespace
}  // namespace atomix::server
