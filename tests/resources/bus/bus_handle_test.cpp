// SPDX-License-Identifier: Apache-2.0
// Buses as users have them, over a replica in this process.
#include "resources/bus/bus.hpp"

#include <memory>
#include <set>
#include <string>

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

struct bus_handle : handle_fixture {
  std::shared_ptr<local_invoker> theirs = replica.connect();
  bus here{mine, "b"};
  bus there{yours, "b"};
  bus elsewhere{theirs, "b"};

  static bus_consumer answer(const bus& by, const std::string& with) {
    return by.consume("t", [with](const std::string& m) { return with + m; });
  }
  std::string sent(const std::string& topic = "t") const {
    return here.send(topic, "!").get().value_or("none");
  }
};

TEST_F(bus_handle, sends_to_consumers_in_turn) {
  EXPECT_EQ(here.send("t", "!").get().status().code(), absl::StatusCode::kNotFound);
  EXPECT_EQ(*there.open("here:0").get(), "here:1");
  EXPECT_TRUE(elsewhere.open("here:0").get().ok());
  bus_consumer one = answer(there, "one");
  const bus_consumer two = answer(elsewhere, "two");
  EXPECT_EQ(sent(), "one!");
  EXPECT_EQ(sent(), "two!");
  EXPECT_EQ(sent(), "one!");
  one.stop();
  EXPECT_EQ(sent(), "two!");
  EXPECT_EQ(sent(), "two!");
  EXPECT_EQ(sent("other"), "none");
}

// In the original, those of a crashed node were never forgotten.
TEST_F(bus_handle, forgets_consumers_whose_session_has_ended) {
  EXPECT_TRUE(there.open("here:0").get().ok());
  const bus_consumer one = answer(there, "one");
  EXPECT_EQ(sent(), "one!");
  replica.expire(yours);
  EXPECT_EQ(here.routes().get()->size(), 0U);
  EXPECT_EQ(sent(), "none");
  replica.reopen(yours);
  EXPECT_EQ(sent(), "one!") << "it registers again by itself";
}

TEST_F(bus_handle, has_the_same_consumers_after_a_deletion) {
  EXPECT_TRUE(there.open("here:0").get().ok());
  bus_consumer one = answer(there, "one");
  EXPECT_EQ(sent(), "one!");
  EXPECT_TRUE(here.destroy().get().ok());
  EXPECT_EQ(sent(), "one!");
  one = answer(there, "another");
  EXPECT_EQ(sent(), "another!") << "the sender still hears of changes";
}

TEST_F(bus_handle, gives_a_message_to_one_consumer_whatever_it_answers) {
  int handled = 0;
  absl::Status error;
  const bus::consumer failing = [&](const std::string&) -> absl::StatusOr<std::string> {
    ++handled;
    return error;
  };
  ok(there.open("here:0"));
  ok(elsewhere.open("here:0"));
  const bus_consumer one = there.consume("t", failing);
  const bus_consumer two = elsewhere.consume("t", failing);
  for (const auto code : {absl::StatusCode::kNotFound, absl::StatusCode::kUnavailable}) {
    handled = 0;
    error = {code, "no such article"};
    const absl::Status got = here.send("t", "!").get().status();
    EXPECT_EQ(handled, 1);
    EXPECT_EQ(got.code(), code);
    EXPECT_EQ(got.message(), error.message());
    EXPECT_EQ(certainty_of(got), certainty::unknown);
  }
}

TEST_F(bus_handle, spreads_senders_that_send_one_message) {
  ok(there.open("here:0"));
  ok(elsewhere.open("here:0"));
  const bus_consumer one = answer(there, "one");
  const bus_consumer two = answer(elsewhere, "two");
  std::set<std::string> of_handles;
  std::set<std::string> of_clients;
  for (int i = 0; i < 20; ++i) {
    of_handles.insert(ok(bus{mine, "b"}.send("t", "")));
    of_clients.insert(ok(bus{replica.connect(), "b"}.send("t", "")));
  }
  EXPECT_EQ(of_handles.size(), 2U);
  EXPECT_EQ(of_clients.size(), 2U);
}

TEST_F(bus_handle, is_one_of_several_of_its_client) {
  const bus other{yours, "other"};
  const std::string address = ok(there.open("here:0"));
  EXPECT_EQ(ok(other.open("here:0")), address);
  EXPECT_EQ(there.open("here:0").get().status().code(), absl::StatusCode::kFailedPrecondition);
  bus_consumer first = answer(there, "first");
  const bus_consumer second = answer({yours, "b"}, "second");
  const bus_consumer third = answer({yours, "b"}, "third");
  first.stop();
  EXPECT_EQ(sent(), "third!");
  const bus_consumer of_other = answer(other, "other");
  EXPECT_EQ(ok(bus{mine, "other"}.send("t", "!")), "other!");
}

TEST_F(bus_handle, fails_an_answer_that_is_too_large) {
  ok(there.open("here:0"));
  const bus_consumer one = there.consume(
      "t", [](const std::string& bytes) { return std::string(std::stoul(bytes), 'x'); });
  const absl::Status got = here.send("t", std::to_string(33U << 20U)).get().status();
  EXPECT_EQ(got.code(), absl::StatusCode::kResourceExhausted);
  EXPECT_EQ(ok(here.send("t", "2")), "xx");
}

TEST_F(bus_handle, says_that_it_has_to_be_opened) {
  EXPECT_EQ(answer(there, "one").ready().get().code(), absl::StatusCode::kFailedPrecondition);
}

}  // namespace
}  // namespace atomix
