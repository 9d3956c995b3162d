// SPDX-License-Identifier: Apache-2.0
// Buses and groups where random calls do not take them: to their limits, and with many handles.
#include "sim/service/cluster/tiny_machines.hpp"

#include "resources/bus/bus.hpp"
#include "resources/group/group.hpp"
#include "resources/group/machine.hpp"
#include "resources/handle/direct_errors.hpp"

#include "instrumentation/limit.hpp"

#include <set>
#include <string>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::messaging_test {
namespace {

/// Its groups are tiny: they hold 16 bytes of messages, and 24 of answers to one message.
class messaging_drill : public drill {
 protected:
  messaging_drill() : drill(1, with_tiny_groups) {}

  static void with_tiny_groups(actors::replica_setup& setup) {
    setup.registry.add(std::string{group::type_name}, [] {
      return with_tiny_types({}).make(tiny_type_of("group"));
    });
  }

  void open(const bus& one) const {
    EXPECT_TRUE(succeeds(one.open(context().new_address().to_string())));
  }
  [[nodiscard]] bus_consumer consume(const bus& by, const bus::consumer& answer) const {
    bus_consumer consumer = by.consume("topic", answer);
    EXPECT_TRUE(succeeds(consumer.ready()));
    return consumer;
  }
  [[nodiscard]] bus_consumer answer_with(const bus& by, const std::string& text) const {
    return consume(by, [text](const std::string&) { return text; });
  }
  /// By a new handle.
  [[nodiscard]] absl::StatusOr<std::string> send(const char* name) const {
    return finish(bus{c_, name}.send("topic", ""));
  }

  const std::shared_ptr<actors::session> a_ = connect();
  const std::shared_ptr<actors::session> b_ = connect();
  const std::shared_ptr<actors::session> c_ = connect();
};

TEST_P(messaging_drill, a_client_has_several_buses_and_consumers) {
  open({a_, "shop"});
  const bus bank{a_, "bank"};
  open(bank);
  const absl::Status twice = finish(bank.open("")).status();
  EXPECT_TRUE(is_error(twice, kFailedPrecondition, "already")) << "a second open";
  const bus_consumer first = answer_with({a_, "shop"}, "first");
  const bus_consumer other = answer_with({a_, "bank"}, "other");
  bus_consumer second = answer_with({a_, "shop"}, "second");
  EXPECT_EQ(send("bank").value_or("an error"), "other") << "the answer of another bus";
  EXPECT_EQ(send("shop").value_or("an error"), "second") << "the answer of the newest consumer";
  second.stop();
  EXPECT_EQ(send("shop").value_or("an error"), "first")
      << "the answer of the consumer that is left";
}

TEST_P(messaging_drill, new_senders_reach_all_consumers) {
  open({a_, "shop"});
  open({b_, "shop"});
  const bus_consumer one = answer_with({a_, "shop"}, "one");
  const bus_consumer two = answer_with({b_, "shop"}, "two");
  std::set<std::string> answers;
  for (int i = 0; i < 40 && answers.size() < 2; ++i)
    answers.insert(send("shop").value_or("an error"));
  EXPECT_EQ(answers, (std::set<std::string>{"one", "two"})) << "new senders reach all consumers";
}

TEST_P(messaging_drill, errors_and_large_answers_of_a_consumer_fail_the_send) {
  open({a_, "shop"});
  open({b_, "shop"});
  const auto handled = std::make_shared<int>(0);
  const auto said = std::make_shared<absl::StatusOr<std::string>>(
      absl::NotFoundError("this client does not consume the topic any more"));
  const bus::consumer answer = [handled, said](const std::string&) {
    ++*handled;
    return *said;
  };
  const bus_consumer one = consume({a_, "shop"}, answer);
  const bus_consumer two = consume({b_, "shop"}, answer);
  const absl::Status error = send("shop").status();
  EXPECT_TRUE(is_error(error, kNotFound, "answered")) << "a refusal that is passed on";
  EXPECT_EQ(*handled, 1) << "one consumer handles a message";
  EXPECT_TRUE(resources::is_error_of_service(error)) << "the error is the consumer's";
  const tiny_limits limits;
  *said = std::string(33, 'x');
  EXPECT_TRUE(is_error(send("shop").status(), kResourceExhausted, "limit")) << "a large answer";
  *said = std::string(32, 'x');
  EXPECT_EQ(send("shop").value_or("an error"), **said) << "an answer within the limit";
}

TEST_P(messaging_drill, a_message_whose_consumer_is_lost_goes_to_no_other) {
  const auto asked = std::make_shared<std::vector<std::size_t>>();
  const std::vector sessions{connect(), connect()};
  std::vector<bus_consumer> consumers;
  for (std::size_t i = 0; i < sessions.size(); ++i) {
    const bus own{sessions[i], "lost"};
    open(own);
    consumers.push_back(
        own.consume_async("topic", [asked, i, never = promise<std::string>{}](const std::string&) {
          asked->push_back(i);
          return never.get_future();
        }));
    ASSERT_TRUE(succeeds(consumers.back().ready()));
  }
  const future<std::string> sent = bus{c_, "lost"}.send("topic", "");
  ASSERT_TRUE(wait_until([&] { return !asked->empty(); })) << "a consumer gets the message";
  sessions[asked->front()]->close([] {});
  EXPECT_FALSE(finish(sent).ok());
  EXPECT_EQ(asked->size(), 1U);
}

TEST_P(messaging_drill, a_full_group_drains_when_its_member_is_back) {
  const auto leaving = connect();
  ASSERT_TRUE(succeeds(group{leaving, "full"}.join({"m", "data", group_membership::always})));
  const promise<void> closed;
  leaving->close([closed] { closed.set({}); });
  ASSERT_TRUE(succeeds(closed.get_future()));
  const group sender{b_, "full"};
  const future<group_reply> first = sender.send_to("m", "", "12345678");
  ASSERT_TRUE(succeeds(sender.post("", "12345678")));
  EXPECT_TRUE(fails(sender.post("", "9"), kResourceExhausted, "too many wait"))
      << "a message to a full group";
  const group_membership back{"m", "", {}, [](const group_message& m) { return m.content; }};
  const group_member joined = value_of(group{a_, "full"}.join(back));
  EXPECT_EQ(joined.data, "data") << "the data of a member that has stayed";
  const group_reply reply = value_of(first);
  EXPECT_EQ(reply.content.value_or("an error"), "12345678");
  ASSERT_TRUE(succeeds(sender.post("", "9"))) << "a message after that";
}

TEST_P(messaging_drill, a_large_answer_of_a_member_fails) {
  actors::session_options options;
  options.operation_bytes_max = 500;
  const group_membership member{
      "m", "", {}, [](const group_message& m) { return std::string(std::stoul(m.content), 'x'); }};
  ASSERT_TRUE(succeeds(group{connect(options), "large"}.join(member)));
  const auto answer_of = [this](const char* bytes) {
    return value_of(group{b_, "large"}.send_to("m", "", bytes)).content.status();
  };
  EXPECT_TRUE(is_error(answer_of("25"), kAborted, "no room")) << "a large answer";
  EXPECT_TRUE(absl::IsAborted(answer_of("501"))) << "an answer that no command holds fails";
  EXPECT_TRUE(is_ok(answer_of("24"))) << "an answer within the limit";
}

// The three sessions stand for those of one client, which gets only the first answer.
TEST_P(messaging_drill, a_lost_answer_to_a_join_does_not_keep_the_member_out) {
  resources::group::proto::Join op;
  op.set_member("m");
  const auto join = [this, &op](invoker& by) {
    const std::string operation = resources::encode_op<resources::group::machine::commands>(op);
    return call(by, {"again", "group"}, operation, false);
  };
  op.set_joined_before(join(*a_).value_or(outcome{}).index.value());
  EXPECT_TRUE(is_ok(join(*b_).status())) << "a join in the next session";
  EXPECT_TRUE(is_ok(join(*c_).status())) << "a join after a lost answer";
  EXPECT_TRUE(is_error(join(*b_).status(), kFailedPrecondition, "has a member")) << "a late join";
}

INSTANTIATE_TEST_SUITE_P(seeds, messaging_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::messaging_test
