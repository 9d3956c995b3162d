// SPDX-License-Identifier: Apache-2.0
/// \file What a specification need not say itself, because the messages of its machine tell it: the
/// words of operations, answers and events.
#pragma once

#include "sim/checker/models/machine_words.hpp"
#include "sim/resources/specification.hpp"

#include <google/protobuf/message.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::sim {

/// Finds out which message answers an operation: only the machine knows, so a fresh one is asked.
class answer_finder final : public resources::commit_context, public resources::query_context {
 public:
  [[nodiscard]] index_t index() const override { return index_t{1}; }
  [[nodiscard]] log_time now() const override { return log_time{1}; }
  [[nodiscard]] session_id session() const override { return session_id{1}; }
  void reply(const google::protobuf::MessageLite& result) override {
    found_.reset(dynamic_cast<const google::protobuf::Message&>(result).New());
  }
  void fail(const absl::Status& /*status*/) override {}
  void publish(session_id /*to*/, std::string /*event*/) override {}
  void schedule(resources::timer_key /*key*/, log_time /*at*/) override {}
  void cancel(resources::timer_key /*key*/) override {}

  /// An empty one of that type; null if the answer is empty.
  [[nodiscard]] std::unique_ptr<google::protobuf::Message> take() { return std::move(found_); }

 private:
  std::unique_ptr<google::protobuf::Message> found_;
};

/// A specification of `Machine`. `CompareAndSet` is told as "compare-and-set", its fields as
/// `sim/checker/models/machine_words.hpp` has them, and the model of the checker that understands
/// all this is the machine itself; unless `has_model` is false, as answers depend on what a history
/// does not tell.
template <class Machine, bool has_model = true>
class specification_of : public specification {
 public:
  [[nodiscard]] described_call describe_call(
      bool is_query, std::string_view operation) const override {
    described_call said;
    const auto tell = [&said](const auto& message) {
      const checker::value argument = checker::value_of(message);
      said.f = checker::word_of(message);
      if (!argument.is_nil()) said.argument = checker::to_text(argument);
      // Listeners change nothing that a history shows; what ends by itself it does not show.
      constexpr bool listens = requires {
        message.listener();
      };
      if (has_model && !listens && !checker::has_time_limit(message))
        said.model = "machine:" + std::string(Machine::type_name);
    };
    if (!decode(is_query, operation, tell)) said.f = "unknown";
    return said;
  }

  [[nodiscard]] described_answer describe_answer(
      bool is_query, std::string_view operation, std::string_view answer) const override {
    answer_finder context;
    const auto ask = [&](const auto& message) {
      Machine machine;
      if constexpr (requires { machine.query(context, message); }) {
        machine.query(context, message);
      } else {
        machine.apply(context, message);
      }
    };
    const bool known = decode(is_query, operation, ask);
    const auto reply = context.take();
    if (!known || reply == nullptr) return {};
    if (!reply->ParseFromArray(answer.data(), static_cast<int>(answer.size()))) return {};
    return {call_outcome::ok, checker::to_text(checker::value_of(*reply))};
  }

  [[nodiscard]] std::string show_event(std::string_view event) const override {
    std::string text;
    const auto show = [&text](const google::protobuf::Message& m) {
      const std::string fields = m.ShortDebugString();
      text = fields.empty() ? checker::word_of(m) : checker::word_of(m) + " (" + fields + ")";
    };
    static_cast<void>(resources::decode_op(typename Machine::events{}, event, show));
    return text;
  }

 protected:
  /// Passes the command or query to `use`; false if it is malformed.
  template <class Use>
  static bool decode(bool is_query, std::string_view operation, Use use) {
    return is_query ? resources::decode_op(typename Machine::queries{}, operation, use)
                    : resources::decode_op(typename Machine::commands{}, operation, use);
  }
};

/// The words of operations that a well-known model understands are its own: `describe(said,
/// message)` is called for the operation, and of all others only the name is told.
template <class Machine, class Describe>
[[nodiscard]] described_call speak_as_model(
    bool is_query, std::string_view operation, const Describe& describe) {
  described_call said;
  const auto name_and_describe = [&](const auto& message) {
    said.f = checker::word_of(message);
    describe(said, message);
  };
  const bool known =
      is_query ? resources::decode_op(typename Machine::queries{}, operation, name_and_describe)
               : resources::decode_op(typename Machine::commands{}, operation, name_and_describe);
  if (!known) said.f = "unknown";
  return said;
}

}  // namespace atomix::sim
