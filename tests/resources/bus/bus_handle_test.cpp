// SPDX-License-Identifier: Apache-2.0
// Buses as users have them, over a replica in this process.
#include "resources/bus/bus.hpp"

#include <memory>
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
  EXPECT_TRUE(here.remove().get().ok());
  EXPECT_EQ(sent(), "one!");
  one = answer(there, "another");
  EXPECT_EQ(sent(), "another!") << "the sender still hears of changes";
}

TEST_F(bus_handle, says_that_it_has_to_be_opened) {
  EXPECT_EQ(answer(there, "one").ready().get().code(), absl::StatusCode::kFailedPrecondition);
}

}  // namespace
}  // namespace atomix
