// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/jobs/lock_loss.hpp"

#include <gtest/gtest.h>

#include <thread>

namespace atomix::tools {
namespace {

TEST(lock_loss, a_new_session_does_not_bring_the_lock_back) {
  for (const session_state end : {session_state::expired, session_state::closed}) {
    lock_loss loss;
    loss.session_is(session_state::connected);
    EXPECT_FALSE(loss.is_lost());
    for (const session_state state : {end, session_state::connecting, session_state::connected})
      loss.session_is(state);
    EXPECT_TRUE(loss.is_lost());
    EXPECT_TRUE(loss.is_session_over());
  }
}

TEST(lock_loss, is_heard_from_the_handle_alone) {
  lock_loss loss;
  loss.session_is(session_state::connected);
  loss.news().clear();
  std::thread{[&] { loss.lock_is_lost(); }}.join();
  EXPECT_TRUE(loss.is_lost());
  EXPECT_FALSE(loss.is_session_over());
  EXPECT_TRUE(is_readable(loss.news().fd())) << "the main thread wakes up";
}

TEST(lock_loss, a_suspended_session_may_recover) {
  lock_loss loss;
  loss.session_is(session_state::suspended);
  EXPECT_TRUE(loss.is_suspended());
  loss.session_is(session_state::connected);
  EXPECT_FALSE(loss.is_suspended() || loss.is_lost());
}

}  // namespace
}  // namespace atomix::tools
