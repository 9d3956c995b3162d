// SPDX-License-Identifier: Apache-2.0
// Machines of the catalog run as replicas run them, at places in a log and for sessions that no
// history tells. What they answered must be explained by the same machines as models.
#include "sim/checker/check.hpp"
#include "sim/checker/formats/edn.hpp"
#include "sim/checker/models/machine_words.hpp"
#include "sim/checker/models/stand_ins.hpp"

#include "resources/election/machine.hpp"
#include "resources/lock/machine.hpp"
#include "resources/multimap/machine.hpp"
#include "resources/value/machine.hpp"

#include "raft/base/prng.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <array>
#include <string>
#include <vector>

#include "tests/sim/checker/brute_force.hpp"
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/struct.pb.h>

namespace atomix::checker::machine_history_test {
namespace {

/// Answers and events are kept as values of histories.
template <class M>
class log_entry final : public resources::commit_context, public resources::query_context {
 public:
  log_entry(index_t index, session_id session) : index_(index), session_(session) {}
  [[nodiscard]] index_t index() const override { return index_; }
  [[nodiscard]] log_time now() const override { return log_time{1}; }
  [[nodiscard]] session_id session() const override { return session_; }
  void reply(const google::protobuf::MessageLite& result) override {
    answer = value_of(dynamic_cast<const google::protobuf::Message&>(result));
  }
  void fail(const absl::Status&) override { failed = true; }
  void publish(session_id, std::string event) override {
    ASSERT_TRUE(resources::decode_op(typename M::events{}, event, [this](const auto& message) {
      events.push_back(value_of(message));
    }));
  }
  void schedule(resources::timer_key, log_time) override {}
  void cancel(resources::timer_key) override {}

  value answer;
  std::vector<value> events;
  bool failed = false;

 private:
  index_t index_;
  session_id session_;
};

template <class... Messages, class Use>
void with(resources::op_list<Messages...>, const operation& op, Use&& use) {
  const auto try_one = [&]<class Message>(Message message) {
    if (word_of(message) != op.f) return;
    ASSERT_TRUE(fill(message, op.argument).ok());
    use(message);
  };
  (try_one(Messages{}), ...);
}

/// Clients that call one machine, each call at its moment between its beginning and its return.
template <class M>
class real_history {
 public:
  using choices = std::vector<std::string>;  // of operations; "N": a place that was told

  real_history(choices all, std::uint64_t seed) : choices_(std::move(all)), random_(seed) {}

  history draw(std::size_t operations) {
    std::array<call, 3> calls;
    for (std::size_t begun = 0; begun < operations || open_ > 0;) {
      const std::size_t p = random_.below(calls.size());
      call& c = calls[p];
      if (c.state == call::idle && begun < operations) {
        ++begun;
        begin(c, p);
      } else if (c.state == call::sent) {
        carry_out(c);
      } else if (c.state == call::done) {
        end(c);
      }
    }
    return recorder_.take();
  }

 private:
  struct call {
    enum { idle, sent, done } state = idle;
    operation op;
    std::size_t number = 0;
    bool failed = false;
  };

  void begin(call& c, std::size_t p) {
    c = {};
    std::string text = choices_[random_.below(choices_.size())];
    if (const auto at = text.find('N'); at != std::string::npos) {
      const std::uint64_t place = told_.empty() ? 1 : told_[random_.below(told_.size())];
      text.replace(at, 1, std::to_string(place));
    }
    const std::size_t space = text.find(' ');
    c.op.f = text.substr(0, space);
    if (space != std::string::npos) c.op.argument = *parse_value(text.substr(space));
    c.op.process = value{static_cast<std::int64_t>(p)};
    c.number = recorder_.begin(c.op);
    c.state = call::sent;
    ++open_;
  }

  void carry_out(call& c) {
    c.state = call::done;
    if (random_.chance(1, 16)) return lose(c);  // on its way
    index_ += 1 + random_.below(3);
    const auto& process = *c.op.process.template as<std::int64_t>();
    log_entry<M> entry{index_t{index_}, session_id{static_cast<std::uint64_t>(process) * 7 + 3}};
    with(typename M::commands{}, c.op, [&](const auto& m) { machine_.apply(entry, m); });
    with(typename M::queries{}, c.op, [&](const auto& m) { machine_.query(entry, m); });
    c.failed = entry.failed;
    c.op.result = entry.answer;
    learn(entry.answer);
    for (const value& event : entry.events)
      learn(event);
    if (random_.chance(1, 16)) lose(c);  // the answer
  }

  void end(call& c) {
    recorder_.end(c.number, c.failed ? certainty::failed : certainty::ok, c.op.result);
    c.state = call::idle;
    --open_;
  }
  void lose(call& c) {
    c.state = call::idle;
    --open_;
  }
  // Tokens and epochs that a client may use.
  void learn(const value& told) {
    for (const char* name : {"token", "epoch"}) {
      const value* place = told.find(value::word(name));
      if (place != nullptr && *place != value{0})
        told_.push_back(static_cast<std::uint64_t>(*place->as<std::int64_t>()));
    }
  }

  choices choices_;
  prng random_;
  M machine_;
  recorder recorder_;
  std::uint64_t index_ = 0;
  std::size_t open_ = 0;
  std::vector<std::uint64_t> told_;
};

history draw(const std::string& model, std::size_t operations, std::uint64_t seed) {
  if (model == "machine:value") {
    return real_history<resources::value::machine>{
        {"set \"a\"",
         "set \"b\"",
         "get",
         "get",
         "get-and-set \"c\"",
         "compare-and-set [\"a\" \"b\"]"},
        seed}
        .draw(operations);
  }
  if (model == "machine:lock") {
    return real_history<resources::lock::machine>{
        {"acquire",
         "acquire {:wait-forever true}",
         "release N",
         "release",
         "check N",
         "get-state",
         "withdraw"},
        seed}
        .draw(operations);
  }
  return real_history<resources::election::machine>{
      {"run \"a\"", "run \"b\"", "resign", "get-leader", "is-leader N", "get-candidates"}, seed}
      .draw(operations);
}

std::string text_of(const history& h) {
  std::string text;
  for (const operation& op : h.operations)
    text += describe(op) + "\n";
  return text;
}

std::string draw_name() {
  return *rc::gen::element<std::string>("machine:value", "machine:lock", "machine:election");
}

RC_GTEST_PROP(MachineHistory, IsExplainedByTheSameMachine, ()) {
  const std::string name = draw_name();
  const history h =
      draw(name, *rc::gen::inRange<std::size_t>(1, 40), *rc::gen::arbitrary<std::uint64_t>());
  const auto report = check(h, **make_model(name), {.configurations = 100'000, .stop = {}});
  RC_ASSERT(report.ok());
  if (report->answer == verdict::invalid)
    RC_FAIL(name + ": " + report->explanation() + "\n" + text_of(h));
}

void spoil(value& answer, std::uint64_t pick) {
  if (auto* all = answer.as<dictionary>(); all != nullptr && !all->entries.empty()) {
    spoil(all->entries[pick % all->entries.size()].second, pick);
  } else if (const auto* number = answer.as<std::int64_t>()) {
    answer = *number + (pick % 2 == 0 ? 1 : -1);
  } else if (const auto* yes = answer.as<bool>()) {
    answer = !*yes;
  } else if (!answer.is_nil()) {
    answer = "a";
  }
}

RC_GTEST_PROP(MachineHistory, AgreesWithTryingAllOrdersIfAnAnswerIsWrong, ()) {
  const std::string name = draw_name();
  const auto seed = *rc::gen::arbitrary<std::uint64_t>();
  history h = draw(name, *rc::gen::inRange<std::size_t>(1, 8), seed);
  spoil(h.operations[seed % h.operations.size()].result, seed >> 8U);
  const auto report = check(h, **make_model(name));
  RC_ASSERT(report.ok());
  const bool expected = linearizable_by_brute_force(h, **make_model(name));
  RC_TAG(std::string(expected ? "valid" : "invalid"));
  if ((report->answer == verdict::valid) != expected)
    RC_FAIL(name + ": " + report->explanation() + "\n" + text_of(h));
}

bool is_shown_by(const char* recorded, const value& reply) {
  stand_ins known;
  return shows(parse_value(recorded).value(), reply, known);
}

TEST(machine_words, show_the_numbers_of_a_list) {
  google::protobuf::SourceCodeInfo::Location reply;
  reply.add_path(7);
  reply.add_path(5);
  EXPECT_TRUE(is_shown_by("[7 5]", first_of(reply)));
  EXPECT_FALSE(is_shown_by("[0 1]", first_of(reply)));
}

TEST(machine_words, show_all_entries_of_a_map) {
  google::protobuf::Struct reply;
  (*reply.mutable_fields())["a"].set_bool_value(true);
  (*reply.mutable_fields())["b"].set_bool_value(false);
  EXPECT_TRUE(is_shown_by(R"({"a" {:bool-value true}, "b" {:bool-value false}})", value_of(reply)));
  EXPECT_FALSE(is_shown_by(R"({"a" {:bool-value true}, "b" {:bool-value true}})", value_of(reply)));
  EXPECT_FALSE(is_shown_by(R"({"a" {:bool-value true}})", value_of(reply)));
}

TEST(machine_words, name_the_choices_of_an_operation) {
  namespace proto = resources::multimap::proto;
  proto::Configure natural;
  natural.set_order(proto::NATURAL);
  proto::Configure read;
  EXPECT_TRUE(fill(read, value_of(natural)).ok());
  EXPECT_EQ(read.order(), proto::NATURAL);
  EXPECT_FALSE(fill(read, value::word("nonsense")).ok());
}

}  // namespace
}  // namespace atomix::checker::machine_history_test
