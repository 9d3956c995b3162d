// SPDX-License-Identifier: Apache-2.0
// Users' CAF actors under the seed.
#include "actors/program/resource_actor.hpp"

#include "resources/bus/bus.hpp"
#include "resources/group/group.hpp"

#include <gtest/gtest.h>

#include "tests/sim/testing/failures.hpp"

namespace bank::actor_test {
namespace {

using namespace std::chrono_literals;
using atomix::context;
using main_task = atomix::task<absl::Status>;

simulated::result check_process(const atomix::program_function& main) {
  simulated::options how = seeds(5);
  how.shrink_runs = 0;
  how.faults = "none";
  return simulated::check([&] { return simulated::experiment{}.process("p", main); }, how);
}

caf::behavior echo_actor(caf::event_based_actor* /*self*/) {
  return {
      [](const atomix::resource_question<std::string>& q) { q.answer.set("bus " + q.value); },
      [](const atomix::resource_question<atomix::group_message>& q) {
        if (q.value.topic == "echo") q.answer.set("group " + q.value.content);
      }};
}

main_task ask_an_actor(context& c, std::set<std::string>& answers) {
  const caf::actor echo = c.actor_system().spawn(echo_actor);
  const auto bus = c.get<atomix::bus>("bus of " + c.name());
  (co_await bus.open("127.0.0.1:0")).IgnoreError();
  const auto consumer = bus.consume_async("echo", atomix::as_questions(echo.address()));
  (co_await consumer.ready()).IgnoreError();
  const auto of_bus = co_await bus.send("echo", "a");
  if (of_bus.ok()) answers.insert(*of_bus);

  const auto group = c.get<atomix::group>("group of " + c.name());
  const auto joined = group.join_with_handler({}, atomix::as_questions(echo.address()));
  (co_await joined).IgnoreError();
  const std::vector<std::string> topics{"echo", "dropped"};
  for (const std::string& topic : topics) {
    const auto reply = co_await group.send_to_next(topic, "b");
    if (reply.ok()) answers.insert(reply->content.value_or(topic + " fails"));
  }
  co_return co_await c.stop_requested();
}

TEST(actor, answers_messages_of_a_bus_and_a_group) {
  std::set<std::string> answers;
  const auto r = check_process([&](context& c) { return ask_an_actor(c, answers); });
  EXPECT_TRUE(r.ok()) << r;
  EXPECT_EQ(answers, (std::set<std::string>{"bus a", "dropped fails", "group b"}));
}

TEST(actor, that_throws_fails_the_run) {
  const auto r = check_process([](context& c) -> main_task {
    c.actor_system().spawn([](caf::event_based_actor*) { throw std::runtime_error("broken"); });
    co_return co_await c.stop_requested();
  });
  ASSERT_FALSE(r.ok());
  EXPECT_EQ(r.found->claim, "exception");
  EXPECT_NE(r.found->sentence.find("broken"), std::string::npos) << r;
}

}  // namespace
}  // namespace bank::actor_test
