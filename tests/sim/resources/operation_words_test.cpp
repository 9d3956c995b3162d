// SPDX-License-Identifier: Apache-2.0
// Operations, answers and events as reports and histories have them.
#include "sim/service/resources/operation_words.hpp"

#include "resources/counter/machine.hpp"
#include "resources/lock/machine.hpp"
#include "resources/map/machine.hpp"

#include <gtest/gtest.h>

#include <string>

namespace atomix::sim::operation_words_test {
namespace {

namespace r = atomix::resources;

TEST(operation_words, of_a_key_name_it_as_the_object) {
  r::map::proto::Put put;
  put.set_key("k");
  put.set_value("7");
  const std::string operation = r::encode_op<r::map::machine::commands>(put);
  const described_call said = describe_call({"stock", "map"}, false, operation);
  EXPECT_EQ(said.object, "stock k");
  EXPECT_EQ(said.text(), "put 7");
  EXPECT_EQ(said.model, "map");
}

TEST(operation_words, of_an_answer) {
  r::counter::proto::Moved moved;
  moved.set_after(4);
  const std::string add = r::encode_op<r::counter::machine::commands>(r::counter::proto::Add{});
  EXPECT_EQ(
      describe_answer({"hits", "counter"}, false, add, moved.SerializeAsString()).result,
      checker::value{4});
}

TEST(operation_words, of_a_wait_name_the_event_that_ends_it) {
  r::lock::proto::Asked asked;
  asked.set_request(7);
  const std::string acquire = r::encode_op<r::lock::machine::commands>(r::lock::proto::Acquire{});
  const auto waits = describe_answer({"door", "lock"}, false, acquire, asked.SerializeAsString());
  EXPECT_EQ(waits.waits_for, 7U);
  r::lock::proto::Granted granted;
  granted.set_request(7);
  granted.set_token(23);
  const std::string event = r::encode_op<r::lock::machine::events>(granted);
  EXPECT_EQ(describe_event("lock", event).ends, 7U);
  EXPECT_EQ(describe_event("lock", event).result, checker::value{23});
  EXPECT_EQ(event_words("lock", event), "granted (request: 7 token: 23)");
}

TEST(operation_words, of_an_unknown_operation_stay_generic) {
  EXPECT_EQ(describe_call({"it", "of a user"}, false, "x").text(), "command");
  EXPECT_EQ(describe_call({"it", "lock"}, true, "").text(), "unknown");
  EXPECT_EQ(describe_call({"it", "lock"}, false, "").text(), "delete");
}

}  // namespace
}  // namespace atomix::sim::operation_words_test
