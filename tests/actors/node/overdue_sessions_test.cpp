// SPDX-License-Identifier: Apache-2.0
// A leader closes overdue sessions only behind a log that says nothing new of them.
#include "actors/node/overdue_sessions.hpp"

#include "resources/session.pb.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace atomix::actors::overdue_sessions_test {
namespace {

using sessions = std::vector<session_id>;

raft::entry entry_of(const log::Entry& e) {
  raft::entry made;
  made.data = shared_bytes{e.SerializeAsString()};
  return made;
}

raft::entry keep_alive(std::uint64_t session) {
  log::Entry e;
  e.mutable_keep_alive()->set_session(session);
  return entry_of(e);
}

raft::entry keep_alives(const std::vector<std::uint64_t>& alive) {
  log::Entry e;
  for (const std::uint64_t session : alive)
    e.mutable_keep_alives()->add_sessions()->set_session(session);
  return entry_of(e);
}

raft::entry command(std::uint64_t session) {
  log::Entry e;
  e.mutable_command()->set_session(session);
  return entry_of(e);
}

sessions closed(const sessions& overdue, const std::vector<raft::entry>& unapplied) {
  sessions found;
  for (const shared_bytes& data : closings_of(overdue, unapplied)) {
    log::Entry e;
    EXPECT_TRUE(e.ParseFromString(std::string(data.view())) && e.has_close_session());
    EXPECT_FALSE(e.close_session().let_expire());
    found.emplace_back(e.close_session().session());
  }
  return found;
}

TEST(overdue_sessions_test, are_closed_in_order) {
  const sessions overdue{session_id{3}, session_id{5}};
  EXPECT_EQ(closed(overdue, {}), overdue);
  EXPECT_EQ(closed(overdue, {keep_alive(4), command(6), raft::entry{}}), overdue);
}

TEST(overdue_sessions_test, live_on_if_a_sign_of_life_is_on_its_way) {
  const sessions overdue{session_id{3}, session_id{5}, session_id{7}};
  EXPECT_EQ(closed(overdue, {keep_alive(5), command(3)}), sessions{session_id{7}});
  EXPECT_EQ(closed(overdue, {keep_alives({2, 3, 7})}), sessions{session_id{5}});
}

TEST(overdue_sessions_test, are_closed_once) {
  const sessions overdue{session_id{3}};
  raft::entry closing;
  closing.data = closings_of(overdue, {}).front();
  EXPECT_EQ(closed(overdue, {closing}), sessions{});
}

}  // namespace
}  // namespace atomix::actors::overdue_sessions_test
