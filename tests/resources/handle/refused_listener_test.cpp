// SPDX-License-Identifier: Apache-2.0
// Whatever error its registration gets, a subscription hears events again or says that it has
// ended.
#include "resources/counter/counter.hpp"
#include "resources/handle/forwarding_invoker.hpp"
#include "resources/handle/retry_when_full.hpp"

#include <memory>
#include <string>
#include <utility>

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

/// Fails all commands with `error`, unless that is ok.
class refusing_session final : public resources::forwarding_invoker {
 public:
  using forwarding_invoker::forwarding_invoker;

  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    if (error.ok()) {
      forwarding_invoker::withdrawable_command(
          resource, std::move(operation), std::move(done), how);
      return;
    }
    ++refusals;
    done(error);
  }

  absl::Status error;
  int refusals = 0;
};

struct refused_listener : handle_fixture, testing::WithParamInterface<int> {
  void listen() {
    kept = counter{session, "hits"}.on_change([this](const counter_change&) { ++heard; });
    kept.on_missed([this] { ++gaps; });
    kept.on_denied([this](const absl::Status& why) { denial = why; });
  }
  void expect_events_or_an_end() {
    for (int second = 0; second < 60; ++second)
      replica.advance(1'000);
    EXPECT_LT(session->refusals, 30) << "it pauses between its tries";
    session->error = absl::OkStatus();
    replica.advance(5'000);
    ok(counter{yours, "hits"}.increment_and_get());
    EXPECT_EQ(heard, kept.is_active() ? 1 : 0);
    EXPECT_EQ(gaps, heard);
    EXPECT_EQ(denial, kept.is_active() ? absl::OkStatus() : error);
    EXPECT_TRUE(kept.is_active() || !absl::IsResourceExhausted(error));
  }

  const absl::Status error{static_cast<absl::StatusCode>(GetParam()), "refused"};
  std::shared_ptr<refusing_session> session = std::make_shared<refusing_session>(mine);
  int heard = 0;
  int gaps = 0;
  absl::Status denial;
  subscription kept;
};

TEST_P(refused_listener, at_its_start) {
  session->error = error;
  listen();
  EXPECT_EQ(kept.ready().get(), error);
  expect_events_or_an_end();
}

TEST_P(refused_listener, in_the_next_session) {
  listen();
  session->error = error;
  replica.expire(mine);
  replica.reopen(mine);
  expect_events_or_an_end();
}

TEST_F(handle_fixture, a_subscription_is_not_denied_by_the_close_of_its_client) {
  const auto closing = std::make_shared<refusing_session>(mine);
  closing->error = resources::session_has_ended();
  subscription kept = counter{closing, "hits"}.on_change([](const counter_change&) {});
  kept.on_denied([](const absl::Status& why) { ADD_FAILURE() << why; });
  replica.advance(1'000);
  EXPECT_EQ(closing->refusals, 1);
}

INSTANTIATE_TEST_SUITE_P(each_code, refused_listener, testing::Range(1, 17));

TEST_F(handle_fixture, a_subscription_of_a_closed_client_is_not_active) {
  const subscription kept = counter{mine, "hits"}.on_change([](const counter_change&) {});
  replica.close(mine);
  EXPECT_FALSE(kept.is_active());
}

}  // namespace
}  // namespace atomix
