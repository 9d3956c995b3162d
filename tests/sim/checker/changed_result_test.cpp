// SPDX-License-Identifier: Apache-2.0
// No result is ignored: for each model and format, one result of a valid history is changed, and
// the verdict is compared with that of trying all orders on a plain object.
#include "sim/checker/check.hpp"
#include "sim/checker/formats/edn.hpp"
#include "sim/checker/models/machine_model.hpp"
#include "sim/checker/workload.hpp"

#include "resources/catalog.hpp"

#include "raft/base/prng.hpp"

#include <absl/strings/str_replace.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <set>

#include "tests/sim/checker/history_text.hpp"
#include "tests/sim/checker/plain_objects.hpp"

namespace atomix::checker::changed_result_test {
namespace {

constexpr unsigned histories_per_model = 300;

enum class judgement : std::uint8_t { valid, not_valid, refused };

// Judges a text as `atomix check --nil observed` does.
judgement judge(
    const std::string& name, const std::optional<value>& initial, const std::string& text) {
  const read_options options{.nil = nil_result::observed};
  if (workload::knows(name)) {
    text_stream stream{text};
    const auto report = workload::make(name, {}, initial)->check(stream, "h", options);
    if (!report.ok()) return judgement::refused;
    return report->answer == verdict::valid ? judgement::valid : judgement::not_valid;
  }
  const auto h = read_history(text, "h", options);
  const auto m = *make_model(name, initial);
  const auto report = h.ok() ? check(*h, *m) : h.status();
  if (!report.ok() || !check_results_of_writes(*h, *m).ok()) return judgement::refused;
  return report->answer == verdict::valid ? judgement::valid : judgement::not_valid;
}

/// Expects one verdict in all formats. A wrong history may also be refused.
class comparison {
 public:
  explicit comparison(std::string model, std::optional<value> initial = {})
      : model_(std::move(model)), initial_(std::move(initial)) {}

  void expect(const history& h, bool is_valid) {
    for (const std::string& text : in_every_format(h)) {
      if (testing::Test::HasFailure()) return;
      const judgement found = judge(model_, initial_, text);
      EXPECT_EQ(found == judgement::valid, is_valid)
          << model_ << " is " << (is_valid ? "valid" : "invalid") << ":\n"
          << text;
      if (found != judgement::valid) ++rejected_;
    }
  }
  [[nodiscard]] std::size_t rejected() const { return rejected_; }

 private:
  std::string model_;
  std::optional<value> initial_;
  std::size_t rejected_ = 0;
};

// Returns another value of the same kind, if there is one.
// NOLINTNEXTLINE(misc-no-recursion): results are shallow.
value near_value(const value& v, prng& random) {
  if (const auto* const yes = v.as<bool>()) return !*yes;
  if (const auto* const number = v.as<std::int64_t>())
    return *number + (*number > 1 && random.chance(1, 2) ? -1 : 1);
  if (const auto* const text = v.as<std::string>()) return *text + "b";
  if (v.items() == nullptr) return 2;
  std::vector<value> items = *v.items();
  if (!items.empty() && items.front().items() != nullptr) {
    value& step = items[random.below(items.size())];
    std::vector<value> parts = *step.items();
    parts.back() = random.chance(1, 4) ? value{} : near_value(parts.back(), random);
    step = value::of(std::move(parts));
  } else if (items.size() > 1 && random.chance(1, 2)) {
    items.pop_back();
  } else {
    items.emplace_back(99);
  }
  return value::of(std::move(items));
}

/// Three processes call a plain object. Each call takes effect at some time while it is open.
class plain_run {
 public:
  plain_run(const plain_object& object, prng& random) : object_(object), random_(random) {}

  history draw() {
    std::array<std::optional<std::size_t>, 3> open;
    for (std::size_t left = 1 + random_.below(6), rounds = 0; rounds < 60; ++rounds) {
      const std::size_t process = random_.below(open.size());
      std::optional<std::size_t>& call = open.at(process);
      if (call && advance(*call)) {
        call.reset();
      } else if (!call && left > 0) {
        --left;
        call = begin(process, object_.calls[random_.below(object_.calls.size())]);
      }
    }
    if (!object_.last_call.empty()) {
      const std::size_t last = begin(open.size(), object_.last_call);
      static_cast<void>(advance(last) || advance(last));
    }
    return calls_.take();
  }

 private:
  std::size_t begin(std::size_t process, const std::string& call) {
    const std::string number = std::to_string(calls_.present().operations.size() + 1);
    const std::size_t space = call.find(' ');
    operation op;
    op.process = process;
    op.f = call.substr(0, space);
    if (space != std::string::npos)
      op.argument = parse_value(absl::StrReplaceAll(call.substr(space), {{"N", number}})).value();
    return calls_.begin(std::move(op));
  }

  // Lets the call take effect, or else return. Returns whether it has returned.
  bool advance(std::size_t number) {
    if (const auto done = results_.extract(number)) {
      calls_.end(number, certainty::ok, done.mapped());
      return true;
    }
    operation op = calls_.present().operations[number];
    op.result = value::word("unknown");
    if (const auto result = object_.perform(state_, op)) results_.emplace(number, *result);
    return false;
  }

  const plain_object& object_;
  prng& random_;
  recorder calls_;
  plain_state state_;
  std::map<std::size_t, value> results_;  // of the calls that have not returned them yet
};

// NOLINTNEXTLINE(misc-no-recursion): once for each of a few calls.
bool has_order(
    const plain_object& object, const plain_state& state, const std::vector<operation>& rest) {
  if (!std::ranges::contains(rest, certainty::ok, &operation::known)) return true;
  for (std::size_t i = 0; i < rest.size(); ++i) {
    const auto is_earlier = [&](const operation& other) {
      return other.ret < rest[i].call
             && (object.model != "sequential" || other.process == rest[i].process);
    };
    if (std::ranges::any_of(rest, is_earlier)) continue;
    plain_state next = state;
    const std::optional<value> result = object.perform(next, rest[i]);
    if (!result || (rest[i].known == certainty::ok && *result != rest[i].result)) continue;
    std::vector<operation> others = rest;
    others.erase(others.begin() + static_cast<std::ptrdiff_t>(i));
    if (has_order(object, next, others)) return true;
  }
  return false;
}

void change_results_of(const plain_object& object) {
  comparison verdicts{object.model, object.initial};
  for (unsigned seed = 0; seed < histories_per_model; ++seed) {
    prng random{seed};
    const history valid = plain_run{object, random}.draw();
    const std::size_t number = random.below(valid.operations.size());
    const operation& op = valid.operations[number];
    if (op.known != certainty::ok) continue;
    verdicts.expect(valid, true);
    const value& of_other = valid.operations[random.below(valid.operations.size())].result;
    for (const value& result : {value{}, op.argument, of_other, near_value(op.result, random)}) {
      history changed = valid;
      changed.operations[number].result = result;
      verdicts.expect(changed, has_order(object, {}, changed.operations));
    }
  }
  EXPECT_GT(verdicts.rejected(), histories_per_model / 3) << object.model;
}

TEST(changed_result, has_the_verdict_of_a_plain_object) {
  std::set<std::string> untested{workload::names().begin(), workload::names().end()};
  std::ranges::copy_if(
      model_names(), std::inserter(untested, untested.end()), [](const auto& name) {
        return !name.starts_with("machine:");
      });
  for (const plain_object& object : plain_objects()) {
    change_results_of(object);
    untested.erase(object.model);
  }
  EXPECT_EQ(untested, std::set<std::string>{});
}

// ---- Machines get one call at a time, so each call has one correct result.

/// Log indices and session ids begin here. Any number would do for them, so they are not changed.
/// A store takes its revisions from indices this high, as it does from those of the model.
constexpr std::int64_t first_place = 2'000'000'000'000'000;

// Returns a value for the first field, or for the first two.
value draw_argument(const google::protobuf::Descriptor& type, prng& random) {
  std::vector<value> fields;
  for (int i = 0; i < std::min(type.field_count(), 2); ++i) {
    const google::protobuf::FieldDescriptor& field = *type.field(i);
    const bool is_text = field.cpp_type() == google::protobuf::FieldDescriptor::CPPTYPE_STRING;
    const bool is_first = random.chance(1, 2);
    if (field.name().ends_with("_ms")) break;
    fields.push_back(is_text ? value{is_first ? "a" : "b"} : value{is_first ? 1 : 2});
    if (random.chance(1, 3)) break;
  }
  if (fields.empty()) return {};
  return fields.size() == 1 ? fields.front() : value::of(std::move(fields));
}

struct machine_call {
  operation op;
  bool may_return_nil = false;
};

template <class M>
class machine_run {
 public:
  explicit machine_run(prng& random) : random_(random) {}

  std::vector<machine_call> draw(std::size_t tries) {
    for (std::size_t i = 0; i < tries; ++i) {
      try_one_of(typename M::commands{}, [](M& m, model_commit& c, model_query&, const auto& op) {
        return resources::apply_to_machine(m, c, op);
      });
      try_one_of(
          resources::queries_of<M>{}, [](M& m, model_commit&, model_query& c, const auto& op) {
            return resources::query_machine(m, c, op);
          });
    }
    return std::move(calls_);
  }

 private:
  template <class... Messages, class Perform>
  void try_one_of(resources::op_list<Messages...>, Perform perform) {
    std::size_t before = random_.below(sizeof...(Messages));
    ((before-- == 0 ? try_call(Messages{}, perform) : void()), ...);
  }

  // Leaves out calls that the machine refuses, or that depend on time.
  template <class Message, class Perform>
  void try_call(Message message, Perform perform) {
    operation op;
    op.process = random_.below(2);
    op.f = word_of(message);
    op.argument = draw_argument(*Message::descriptor(), random_);
    if (!fill(message, op.argument).ok() || !model_->accepts(op).ok()) return;
    model_answer answer;
    const auto first = static_cast<std::uint64_t>(first_place);
    const session_id caller{op.process == value{0} ? first : first + 1};
    model_commit commit{answer, index_t{first + 100 * (calls_.size() + 1)}, caller};
    model_query query{answer, caller};
    M next = machine_;
    answer.end_with(perform(next, commit, query, message));
    if (answer.failed || answer.wants_time) return;
    machine_ = std::move(next);
    op.known = certainty::ok;
    op.result = answer.first;
    op.call = 2 * calls_.size();
    op.ret = op.call + 1;
    const bool has_field = answer.has_reply && answer.reply_type->field_count() != 0;
    calls_.push_back({std::move(op), has_field && answer.reply_type->field(0)->has_presence()});
  }

  prng& random_;
  std::unique_ptr<model> model_ = *make_model("machine:" + std::string{M::type_name});
  M machine_;
  std::vector<machine_call> calls_;
};

// Returns wrong results that the call could have had in another state.
std::vector<value> wrong_results_of(const machine_call& call, prng& random) {
  const value& right = call.op.result;
  const auto* const number = right.as<std::int64_t>();
  if (number != nullptr && *number >= first_place) return {};
  std::vector<value> wrong;
  if (right.as<dictionary>() == nullptr) wrong.push_back(near_value(right, random));
  if (call.may_return_nil) wrong.emplace_back();
  const value& echo = call.op.argument;
  const bool are_texts = right.as<std::string>() != nullptr && echo.as<std::string>() != nullptr;
  if (are_texts || (number != nullptr && echo.as<std::int64_t>() != nullptr)) wrong.push_back(echo);
  std::erase(wrong, right);
  if (right.is_nil() && !call.may_return_nil) std::erase(wrong, echo);
  return wrong;
}

template <class M>
void change_results_of_machine() {
  comparison verdicts{"machine:" + std::string{M::type_name}};
  for (unsigned seed = 0; seed < histories_per_model / 3; ++seed) {
    prng random{seed};
    const std::vector<machine_call> calls = machine_run<M>{random}.draw(5);
    history h;
    for (const machine_call& call : calls)
      h.operations.push_back(call.op);
    if (calls.empty()) continue;
    verdicts.expect(h, true);
    const std::size_t number = random.below(calls.size());
    for (const value& result : wrong_results_of(calls[number], random)) {
      h.operations[number].result = result;
      verdicts.expect(h, false);
    }
  }
  EXPECT_GT(verdicts.rejected(), histories_per_model / 3) << M::type_name;
}

TEST(changed_result, is_found_for_every_machine) {
  []<class... Machines>(resources::type_list<Machines...>) {
    (change_results_of_machine<Machines>(), ...);
  }(resources::catalog{});
}

}  // namespace
}  // namespace atomix::checker::changed_result_test
