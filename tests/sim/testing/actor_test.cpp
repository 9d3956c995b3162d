// SPDX-License-Identifier: Apache-2.0
// Users' CAF actors under the seed.
#include "actors/program/resource_actor.hpp"

#include "resources/bus/bus.hpp"
#include "resources/group/group.hpp"
#include "resources/queue/queue.hpp"
#include "resources/tasks/tasks.hpp"

#include <caf/event_based_actor.hpp>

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

// CAF dereferences a null pointer if it spawns a function without arguments.
caf::behavior echo_actor(int /*unused*/) {
  return {
      [](const atomix::resource_question<std::string>& q) { q.answer.set("bus " + q.value); },
      [](const atomix::resource_question<atomix::group_message>& q) {
        if (q.value.topic == "echo") q.answer.set("group " + q.value.content);
      }};
}

main_task ask_an_actor(context& c, std::set<std::string>& answers) {
  const caf::actor echo = c.actor_system().spawn(echo_actor, 0);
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

main_task give_up_two_takes(context& c) {
  const auto line = c.get<atomix::queue<int>>("queue of " + c.name());
  co_await c.sleep(4s);  // some runs begin with an upgrade, before which a take cannot be withdrawn
  const auto resource = atomix::spawn_resource(c.actor_system(), line);
  const auto taker = [resource](caf::event_based_actor* self, std::chrono::seconds timeout) {
    atomix::request(
        self, resource, [](auto& q) { return q.take(); }, timeout)
        .then([](const absl::StatusOr<int>&) {});
  };
  const caf::actor impatient = c.actor_system().spawn(taker, 1s);
  const caf::actor killed = c.actor_system().spawn(taker, 1000s);
  co_await c.sleep(2s);
  caf::anon_send_exit(killed, caf::exit_reason::kill);
  co_await c.sleep(1s);
  (co_await line.offer(1)).IgnoreError();
  co_await c.sleep(1s);
  const auto size = co_await line.size();
  c.require(size.value_or(0) == 1, "the element stays");
  co_return co_await c.stop_requested();
}

TEST(actor, that_has_ended_or_timed_out_takes_no_element) {
  const auto r = check_process(give_up_two_takes);
  EXPECT_TRUE(r.ok()) << r;
}

TEST(program, awaits_calls_with_options_in_braces) {
  const auto r = check_process([](context& c) -> main_task {
    const auto jobs = c.get<atomix::tasks<int>>("jobs");
    const std::string key(100, 'k');
    const auto plain = co_await jobs.submit(1);
    const auto keyed = co_await jobs.submit(2, {.key = key});
    const auto joined = co_await c.get<atomix::group>("group").join();
    c.require(plain.ok() && keyed.ok() && joined.ok(), "all succeed");
    co_return co_await c.stop_requested();
  });
  EXPECT_TRUE(r.ok()) << r;
}

TEST(actor, that_throws_fails_the_run) {
  const auto r = check_process([](context& c) -> main_task {
    c.actor_system().spawn([](int) { throw std::runtime_error("broken"); }, 0);
    co_return co_await c.stop_requested();
  });
  ASSERT_FALSE(r.ok());
  EXPECT_EQ(r.found->claim, "exception");
  EXPECT_NE(r.found->sentence.find("broken"), std::string::npos) << r;
}

}  // namespace
}  // namespace bank::actor_test
