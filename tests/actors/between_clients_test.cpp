// SPDX-License-Identifier: Apache-2.0
// What clients have to do with each other: events that must be handled, sessions of their own, and
// direct messages.
#include "resources/bus/bus.hpp"
#include "resources/topic/topic.hpp"

#include "tests/actors/running_cluster.hpp"

namespace atomix::between_clients_test {
namespace {

struct clients : shared_cluster_fixture {};

TEST_F(clients, wait_until_others_have_handled_their_events) {
  const auto writer = shared->connect();
  client_options options = shared->how_to_connect();
  options.session_timeout = 10 * long_enough;  // its keep-alives would come too late
  const auto reader = running_cluster::connect(options);
  const promise<void> handled;
  const auto listening = reader.get<counter>("handled").on_change(
      [&](const counter_change&) { EXPECT_TRUE(await(handled.get_future()).ok()); });
  ASSERT_TRUE(await(listening.ready()).ok());
  const auto c = writer.get<counter>("handled");
  EXPECT_EQ(*await(c.increment_and_get()), 1);
  const future<void> all = c.events_handled();
  EXPECT_EQ(all.get_for(milliseconds{100}), std::nullopt) << "the listener is still at work";
  handled.set(absl::OkStatus());
  EXPECT_TRUE(await(all).ok());
}

TEST_F(clients, do_not_wait_for_a_listener_that_is_busy_with_the_events_of_another_client) {
  const auto reader = shared->connect();
  const promise<void> handled;
  const auto listening = reader.get<counter>("busy").on_change(
      [handled](const counter_change&) { EXPECT_TRUE(await(handled.get_future()).ok()); });
  ASSERT_TRUE(await(listening.ready()).ok());
  const auto stranger = shared->connect();
  ASSERT_TRUE(await(stranger.get<counter>("busy").increment_and_get()).ok());
  const auto writer = shared->connect();
  EXPECT_TRUE(await(writer.get<topic<>>("unheard").publish_and_wait("hello")).ok());
  handled.set(absl::OkStatus());
}

TEST_F(clients, do_not_wait_for_a_listener_whose_session_has_ended) {
  const auto writer = shared->connect();
  const auto news = writer.get<topic<>>("news");
  const promise<void> handled;
  auto reader = std::make_optional(shared->connect());
  const auto listening = reader->get<topic<>>("news").subscribe(
      [&](const auto&) { EXPECT_TRUE(await(handled.get_future()).ok()); });
  ASSERT_TRUE(await(listening.ready()).ok());
  const auto published = news.publish_and_wait("hello");
  EXPECT_EQ(published.get_for(milliseconds{100}), std::nullopt);
  reader->close();
  EXPECT_EQ(*await(published), 1U);
  handled.set(absl::OkStatus());
}

TEST_F(clients, have_handles_that_compete) {
  const auto c = shared->connect();
  auto one = c.create<lock>("competing");
  const auto other = c.create<lock>("competing");
  ASSERT_TRUE(one.ok() && other.ok());
  ASSERT_TRUE(await(one->acquire()).ok());
  EXPECT_FALSE(await(other->try_acquire())->has_value());
  one = absl::CancelledError();  // its session ends with it
  EXPECT_TRUE(await(other->acquire()).ok());
}

TEST_F(clients, send_messages_to_each_other) {
  const auto sender = shared->connect();
  const auto consumer = shared->connect();
  const auto there = consumer.get<bus>("shop");
  EXPECT_EQ(await(there.open("nonsense")).status().code(), absl::StatusCode::kInvalidArgument);
  ASSERT_TRUE(await(there.open("127.0.0.1:0")).ok());
  EXPECT_EQ(
      await(there.open("127.0.0.1:0")).status().code(), absl::StatusCode::kFailedPrecondition);
  bus_consumer prices =
      there.consume("price", [](const std::string& what) -> absl::StatusOr<std::string> {
        if (what.empty()) return absl::OutOfRangeError("price of what?");
        return what + ": 3";
      });
  ASSERT_TRUE(await(prices.ready()).ok());
  const auto here = sender.get<bus>("shop");
  EXPECT_EQ(*await(here.send("price", "apples")), "apples: 3");
  EXPECT_EQ(await(here.send("price", "")).status().code(), absl::StatusCode::kOutOfRange);
  const std::string large(3U << 20U, 'x');
  EXPECT_EQ(await(here.send("price", large))->size(), large.size() + 3);
  EXPECT_EQ(
      await(here.send("price", large + large)).status().code(), absl::StatusCode::kInvalidArgument);
  prices.stop();
  EXPECT_FALSE(await(here.send("price", "apples")).ok());
}

TEST_F(clients, hear_that_a_message_was_not_answered_in_time) {
  const auto c = shared->connect();
  const auto b = c.get<bus>("slow");
  ASSERT_TRUE(await(b.open("127.0.0.1:0")).ok());
  const promise<void> late;
  const auto consumer =
      b.consume("topic", [late](const std::string&) -> absl::StatusOr<std::string> {
        return await(late.get_future()).ok() ? "late" : "";
      });
  ASSERT_TRUE(await(consumer.ready()).ok());
  const auto sender = shared->connect();
  const auto answer = await(sender.get<bus>("slow").send("topic", "x", milliseconds{50}));
  EXPECT_EQ(answer.status().code(), absl::StatusCode::kDeadlineExceeded);
  EXPECT_EQ(certainty_of(answer.status()), certainty::unknown);
  late.set(absl::OkStatus());
}

}  // namespace
}  // namespace atomix::between_clients_test
