// SPDX-License-Identifier: Apache-2.0
#include "net/tcp/handshake_turns.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

namespace atomix::net::handshake_turns_test {
namespace {

TEST(handshake_turns_test, members_go_first_and_then_those_that_have_begun) {
  asio::io_context loop;
  const auto turns = std::make_shared<handshake_turns>(loop, nullptr);
  std::string order;
  turns->add(handshake_rank::fresh, [&] { order += 'c'; });
  turns->add(handshake_rank::fresh, [&] { order += 'd'; });
  turns->add(handshake_rank::begun, [&] { order += 'b'; });
  turns->add(handshake_rank::member, [&] { order += 'a'; });
  EXPECT_EQ(turns->size(), 4U);
  loop.run();
  EXPECT_EQ(order, "abcd");
}

TEST(handshake_turns_test, steps_that_never_end_leave_the_loop_its_turns) {
  asio::io_context loop;
  handshake_turns::task at_end;
  const auto turns =
      std::make_shared<handshake_turns>(loop, [&](auto task) { at_end = std::move(task); });
  handshake_turns::task again = [&] {
    turns->add(handshake_rank::fresh, again);
  };
  again();
  for (int turn = 0; turn < 3; ++turn) {
    loop.restart();
    EXPECT_EQ(loop.poll(), 1U);
    at_end();
    EXPECT_EQ(turns->claim_warning(), turn == 0);
  }
}

}  // namespace
}  // namespace atomix::net::handshake_turns_test
