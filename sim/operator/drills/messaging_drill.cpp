// SPDX-License-Identifier: Apache-2.0
// Buses and groups where random calls do not take them: to their limits, and with many handles.
#include "sim/cluster/tiny_machines.hpp"
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/bus/bus.hpp"
#include "resources/group/group.hpp"
#include "resources/group/machine.hpp"
#include "resources/handle/direct_errors.hpp"

#include "raft/base/limit.hpp"

#include <set>
#include <string>

namespace atomix::sim {
namespace {

/// Its groups are tiny: they hold 16 bytes of messages, and 24 of answers to one message.
class messaging_drill {
 public:
  explicit messaging_drill(drill_cluster& cluster) : cluster_(cluster) {}

  void play() const {
    use_several_buses();
    spread_senders();
    answer_with_errors();
    drain_a_group();
    answer_too_much();
    lose_answers_to_joins();
    lose_a_consumer();
  }

 private:
  void open(const bus& one) const {
    cluster_.value_of("open", one.open(cluster_.context().new_address().to_string()));
  }
  [[nodiscard]] bus_consumer consume(const bus& by, const bus::consumer& answer) const {
    bus_consumer consumer = by.consume("topic", answer);
    cluster_.value_of("consume", consumer.ready());
    return consumer;
  }
  [[nodiscard]] bus_consumer answer_with(const bus& by, const std::string& text) const {
    return consume(by, [text](const std::string&) { return text; });
  }
  /// By a new handle.
  [[nodiscard]] absl::StatusOr<std::string> send(const char* name) const {
    return cluster_.finish(bus{c_, name}.send("topic", ""));
  }
  void expect_answer(const char* what, const char* name, const std::string& text) const {
    cluster_.expect_text(what, send(name).value_or("an error"), text);
  }

  void use_several_buses() const {
    open({a_, "shop"});
    const bus bank{a_, "bank"};
    open(bank);
    const absl::Status twice = cluster_.finish(bank.open("")).status();
    cluster_.expect_error("a second open", twice, absl::StatusCode::kFailedPrecondition, "already");
    const bus_consumer first = answer_with({a_, "shop"}, "first");
    const bus_consumer other = answer_with({a_, "bank"}, "other");
    bus_consumer second = answer_with({a_, "shop"}, "second");
    expect_answer("the answer of another bus", "bank", "other");
    expect_answer("the answer of the newest consumer", "shop", "second");
    second.stop();
    expect_answer("the answer of the consumer that is left", "shop", "first");
  }

  void lose_a_consumer() const {
    const auto asked = std::make_shared<std::vector<std::size_t>>();
    const std::vector sessions{cluster_.connect(), cluster_.connect()};
    std::vector<bus_consumer> consumers;
    for (std::size_t i = 0; i < sessions.size(); ++i) {
      const bus own{sessions[i], "lost"};
      open(own);
      consumers.push_back(own.consume_async(
          "topic", [asked, i, never = promise<std::string>{}](const std::string&) {
            asked->push_back(i);
            return never.get_future();
          }));
      cluster_.value_of("consume", consumers.back().ready());
    }
    const future<std::string> sent = bus{c_, "lost"}.send("topic", "");
    cluster_.expect_soon("a consumer gets the message", [&] { return !asked->empty(); });
    if (!asked->empty()) sessions[asked->front()]->close([] {});
    const bool has_failed = !cluster_.finish(sent).ok();
    cluster_.expect(
        "a message whose consumer is lost goes to no other", has_failed && asked->size() == 1);
  }

  void spread_senders() const {
    open({b_, "shop"});
    const bus_consumer one = answer_with({a_, "shop"}, "one");
    const bus_consumer two = answer_with({b_, "shop"}, "two");
    std::set<std::string> answers;
    for (int i = 0; i < 40 && answers.size() < 2; ++i)
      answers.insert(send("shop").value_or("an error"));
    cluster_.expect(
        "new senders reach all consumers", answers == std::set<std::string>{"one", "two"});
  }

  void answer_with_errors() const {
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
    cluster_.expect_error(
        "a refusal that is passed on", error, absl::StatusCode::kNotFound, "answered");
    cluster_.expect("one consumer handles a message", *handled == 1);
    cluster_.expect("the error is the consumer's", resources::is_error_of_service(error));
    const tiny_limits limits;
    *said = std::string(33, 'x');
    cluster_.expect_error(
        "a large answer", send("shop").status(), absl::StatusCode::kResourceExhausted, "limit");
    *said = std::string(32, 'x');
    expect_answer("an answer within the limit", "shop", **said);
  }

  void drain_a_group() const {
    const auto leaving = cluster_.connect();
    cluster_.value_of("join", group{leaving, "full"}.join({"m", "data", group_membership::always}));
    const promise<void> closed;
    leaving->close([closed] { closed.set({}); });
    cluster_.value_of("close", closed.get_future());
    const group sender{b_, "full"};
    const future<group_reply> first = sender.send_to("m", "", "12345678");
    cluster_.value_of("post", sender.post("", "12345678"));
    cluster_.expect_error(
        "a message to a full group",
        cluster_.finish(sender.post("", "9")).status(),
        absl::StatusCode::kResourceExhausted,
        "too many wait");
    const group_membership back{"m", "", {}, [](const group_message& m) {
                                  return m.content;
                                }};
    const group_member joined = cluster_.value_of("join", group{a_, "full"}.join(back));
    cluster_.expect_text("the data of a member that has stayed", joined.data, "data");
    const group_reply reply = cluster_.value_of("an answer in a full group", first);
    cluster_.expect_text("that answer", reply.content.value_or("an error"), "12345678");
    cluster_.value_of("a message after that", sender.post("", "9"));
  }

  void answer_too_much() const {
    actors::session_options options;
    options.operation_bytes_max = 500;
    const group_membership member{"m", "", {}, [](const group_message& m) {
                                    return std::string(std::stoul(m.content), 'x');
                                  }};
    cluster_.value_of("join", group{cluster_.connect(options), "large"}.join(member));
    const auto answer_of = [this](const char* bytes) {
      return cluster_.value_of("send", group{b_, "large"}.send_to("m", "", bytes)).content.status();
    };
    cluster_.expect_error("a large answer", answer_of("25"), absl::StatusCode::kAborted, "no room");
    cluster_.expect("an answer that no command holds fails", absl::IsAborted(answer_of("501")));
    cluster_.expect_ok("an answer within the limit", answer_of("24"));
  }

  /// The three sessions stand for those of one client, which gets only the first answer.
  void lose_answers_to_joins() const {
    resources::group::proto::Join op;
    op.set_member("m");
    const auto join = [this, &op](invoker& by) {
      const std::string operation = resources::encode_op<resources::group::machine::commands>(op);
      return cluster_.call(by, {"again", "group"}, operation, false);
    };
    op.set_joined_before(join(*a_).value_or(outcome{}).index.value());
    cluster_.expect_ok("a join in the next session", join(*b_).status());
    cluster_.expect_ok("a join after a lost answer", join(*c_).status());
    cluster_.expect_error(
        "a late join", join(*b_).status(), absl::StatusCode::kFailedPrecondition, "has a member");
  }

  drill_cluster& cluster_;
  const std::shared_ptr<actors::session> a_ = cluster_.connect();
  const std::shared_ptr<actors::session> b_ = cluster_.connect();
  const std::shared_ptr<actors::session> c_ = cluster_.connect();
};

}  // namespace

void run_messaging_drill(operator_context& context) {
  const auto with_tiny_groups = [](actors::replica_setup& setup) {
    setup.registry.add(std::string{group::type_name}, [] {
      return with_tiny_types({}).make(tiny_type_of("group"));
    });
  };
  drill_cluster cluster{context};
  if (cluster.found(1, with_tiny_groups)) messaging_drill{cluster}.play();
}

}  // namespace atomix::sim
