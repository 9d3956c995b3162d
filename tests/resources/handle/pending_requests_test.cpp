// SPDX-License-Identifier: Apache-2.0
#include "resources/handle/waiting/pending_requests.hpp"

#include "resources/counter/counter.hpp"
#include "resources/local/local_invoker.hpp"

#include <gtest/gtest.h>

namespace atomix::resources::pending_requests_test {
namespace {

/// Each event answers the request with the next number: 1, 2, and so on.
struct numbered final : pending_requests<int> {
  int events = 0;
  void on_event(index_t /*at*/, std::string_view /*event*/) override {
    ++events;
    settle(index_t{static_cast<std::uint64_t>(events)}, events);
  }
};

class pending_requests_test : public testing::Test {
 protected:
  /// Only the session can keep the requests alive.
  future<int> wait_for(std::uint64_t request) {
    const auto requests = std::make_shared<numbered>();
    requests->start(session, {"n", "counter"});
    const promise<int> answer;
    requests->wait(index_t{request}, answer);
    return answer.get_future();
  }
  local_replica replica;
  const std::shared_ptr<local_invoker> session = replica.connect();
};

TEST_F(pending_requests_test, live_until_their_own_event_comes) {
  const atomix::counter n{session, "n"};
  subscription events = n.on_change([](const counter_change&) {});
  const future<int> answer = wait_for(2);
  ASSERT_TRUE(n.set(1).get().ok());
  EXPECT_FALSE(answer.is_ready());
  ASSERT_TRUE(n.set(2).get().ok());
  ASSERT_TRUE(answer.is_ready());
  EXPECT_EQ(answer.get().value_or(0), 2);
  events.cancel();
  EXPECT_EQ(session->listeners(), 0U);
}

TEST_F(pending_requests_test, fail_with_an_unknown_outcome_when_the_session_expires) {
  const future<int> answer = wait_for(1);
  replica.expire(session);
  ASSERT_TRUE(answer.is_ready());
  EXPECT_TRUE(absl::IsAborted(answer.get().status()));
  EXPECT_EQ(certainty_of(answer.get().status()), certainty::unknown);
  EXPECT_EQ(session->listeners(), 0U);
}

}  // namespace
}  // namespace atomix::resources::pending_requests_test
