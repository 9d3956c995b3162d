// SPDX-License-Identifier: Apache-2.0
#include "resources/bus/sender_gate.hpp"

#include "resources/handle/direct_errors.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace atomix::resources::bus {
namespace {

struct set_clock final : alarm_clock {
  std::uint64_t ms = 1'000;
  [[nodiscard]] std::uint64_t now_ms() const override { return ms; }
  void call_at(std::uint64_t /*due_ms*/, std::function<void()> /*then*/) override {}
  void call_aside(std::function<void()> /*work*/) override {}
};

struct bus_sender_gate : ::testing::Test {
  using outcomes = std::vector<std::pair<int, absl::Status>>;

  std::shared_ptr<set_clock> clock = std::make_shared<set_clock>();
  std::vector<promise<void>> questions;
  std::shared_ptr<sender_gate> gate = std::make_shared<sender_gate>(
      [this](const std::string&) { return questions.emplace_back(nullptr).get_future(); }, clock);
  outcomes seen;

  void send(int message, const std::string& principal = "bob") {
    const auto note = [this, message](const absl::Status& verdict) {
      seen.emplace_back(message, verdict);
    };
    if (gate->is_open(principal)) return note({});
    gate->await(principal, note);
  }
};

TEST_F(bus_sender_gate, messages_wait_in_order_for_one_answer) {
  send(1);
  send(2);
  EXPECT_EQ(seen, outcomes{});
  questions.at(0).set({});
  send(3);
  EXPECT_EQ(seen, (outcomes{{1, {}}, {2, {}}, {3, {}}}));
  EXPECT_EQ(questions.size(), 1U);
  EXPECT_FALSE(gate->is_open("eve"));
}

TEST_F(bus_sender_gate, a_busy_sender_does_not_wait_until_its_rule_is_revoked) {
  send(1);
  questions.at(0).set({});
  clock->ms += sender_gate::trust_ms - 1;
  send(2);
  questions.at(1).set(absl::PermissionDeniedError("revoked"));
  send(3);
  questions.at(2).set(absl::PermissionDeniedError("revoked"));
  EXPECT_EQ(seen, (outcomes{{1, {}}, {2, {}}, {3, sender_denied()}}));
}

TEST_F(bus_sender_gate, an_old_answer_admits_nothing_in_an_outage) {
  send(1);
  clock->ms += sender_gate::trust_ms;
  questions.at(0).set({});
  send(2);
  questions.at(1).set(absl::AbortedError("the session has expired"));
  EXPECT_EQ(seen, (outcomes{{1, {}}, {2, rules_unknown()}}));
}

TEST_F(bus_sender_gate, a_consumer_that_has_stopped_gets_no_message) {
  send(1);
  gate.reset();
  questions.at(0).set({});
  EXPECT_EQ(seen, (outcomes{{1, no_such_service()}}));
}

TEST_F(bus_sender_gate, nothing_is_asked_without_tls) {
  send(1, "");
  EXPECT_EQ(seen, (outcomes{{1, {}}}));
  EXPECT_TRUE(questions.empty());
}

}  // namespace
}  // namespace atomix::resources::bus
