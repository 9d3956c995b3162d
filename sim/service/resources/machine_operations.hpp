// SPDX-License-Identifier: Apache-2.0
/// \file The parts of a specification that follow from its machine's messages: how operations,
/// answers and events are encoded and named.
#pragma once

#include "sim/checker/models/machine_words.hpp"
#include "sim/service/resources/specification.hpp"

#include <google/protobuf/message.h>

#include <cstdint>
#include <memory>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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

  /// Returns an empty message of the answer's type; null if the answer is empty.
  [[nodiscard]] std::unique_ptr<google::protobuf::Message> take() { return std::move(found_); }

 private:
  std::unique_ptr<google::protobuf::Message> found_;
};

/// Which model of the checker understands the calls of a type.
enum class checker_model : std::uint8_t {
  /// The machine itself. `CompareAndSet` is "compare-and-set", and its fields are as
  /// `sim/checker/models/machine_words.hpp` has them.
  machine,
  /// A well-known model, such as `queue`. `Self::describe(said, message)` translates the calls.
  well_known,
  /// Answers depend on what a history does not record.
  none,
};

template <class Self, class Machine, class Listen, class Unlisten, checker_model model>
class specification_with_listeners;

/// The base of `Self`, a specification of `Machine`. `Self` makes it a friend, and has
/// `apply(session, command)` for each command, `ask(query)` for each query, and `undo`, its own
/// list of the commands that only take back what an earlier one did.
template <class Self, class Machine, checker_model model = checker_model::machine>
class specification_of : public specification {
 public:
  specified_answer command(session_id from, std::string_view operation) override {
    return carry_out<typename Machine::commands>(
        operation, [&](const auto& m) { return static_cast<Self&>(*this).apply(from, m); });
  }
  [[nodiscard]] specified_answer query(std::string_view operation) const override {
    return carry_out<typename Machine::queries>(
        operation, [&](const auto& m) { return static_cast<const Self&>(*this).ask(m); });
  }
  [[nodiscard]] bool is_undo(std::string_view operation) const override {
    // Before its version a command is unknown, and so creates its resource.
    if constexpr (requires { typename Self::undo_since_1; }) {
      if (is_one_of(typename Self::undo_since_1{}, operation)) return version() >= 1;
    }
    return is_one_of(typename Self::undo{}, operation);
  }

  [[nodiscard]] described_call describe_call(
      bool is_query, std::string_view operation) const override {
    described_call said;
    const auto describe = [&said](const auto& message) {
      said.f = checker::word_of(message);
      if constexpr (model == checker_model::well_known) {
        Self::describe(said, message);
      } else {
        describe_fields(said, message);
      }
    };
    if (!decode(is_query, operation, describe)) said.f = "unknown";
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
    return {checker::certainty::ok, checker::value_of(*reply)};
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
  template <class Event>
  void tell(session_id to, const Event& event) {
    publish(to, resources::encode_op<typename Machine::events>(event));
  }
  template <class... Queries>
  [[nodiscard]] static std::vector<std::string> encoded(const Queries&... queries) {
    return {resources::encode_op<typename Machine::queries>(queries)...};
  }

 private:
  friend Self;
  template <class, class, class, class, checker_model>
  friend class specification_with_listeners;
  template <class, class>
  friend class specified_requests;
  specification_of() = default;

  template <class Message>
  static void describe_fields(described_call& said, const Message& message) {
    said.argument = checker::value_of(message);
    // No model gets calls of listeners, which change nothing that a history shows, or calls with a
    // time limit, whose end it does not show.
    constexpr bool listens = requires { message.listener(); };
    if (model == checker_model::machine && !listens && !checker::has_time_limit(message))
      said.model = "machine:" + std::string(Machine::type_name);
  }

  /// Passes the message in `operation`, one of `List`, to `act`.
  template <class List, class Act>
  [[nodiscard]] static specified_answer carry_out(std::string_view operation, const Act& act) {
    specified_answer answer = refused(absl::StatusCode::kInvalidArgument);
    static_cast<void>(resources::decode_op(
        List{}, operation, [&](const auto& message) { answer = act(message); }));
    return answer;
  }

  /// Whether `operation` has the tag of one of `Commands`, readable or not.
  template <class... Commands>
  [[nodiscard]] static bool is_one_of(resources::op_list<Commands...>, std::string_view operation) {
    if (operation.empty()) return false;
    const auto tag = static_cast<unsigned char>(operation.front());
    return ((resources::op_position<typename Machine::commands, Commands>::value == tag) || ...);
  }

  /// Passes the command or query to `use`; false if it is malformed.
  template <class Use>
  static bool decode(bool is_query, std::string_view operation, Use use) {
    return is_query ? resources::decode_op(typename Machine::queries{}, operation, use)
                    : resources::decode_op(typename Machine::commands{}, operation, use);
  }
};

/// For a type whose listeners all get the same events.
template <
    class Self,
    class Machine,
    class Listen,
    class Unlisten,
    checker_model model = checker_model::machine>
class specification_with_listeners : public specification_of<Self, Machine, model> {
 public:
  void end_sessions(const std::set<session_id>& sessions) override {
    std::erase_if(listeners_, [&](const auto& each) { return sessions.contains(each.first); });
  }

 protected:
  specified_answer apply(session_id from, const Listen& m) {
    if constexpr (requires { m.temporary(); }) this->make_temporary_if(m.temporary());
    listeners_.emplace(from, m.listener());
    return {};
  }
  specified_answer apply(session_id from, const Unlisten& m) {
    listeners_.erase({from, m.listener()});
    return {};
  }

  /// Sends the event once to each session, however many listeners it has.
  template <class Event>
  void tell_listeners(const Event& event) {
    for (const session_id session : listening_sessions())
      this->tell(session, event);
  }
  [[nodiscard]] std::set<session_id> listening_sessions() const {
    return {std::from_range, listeners_ | std::views::keys};
  }
  [[nodiscard]] const auto& listeners() const { return listeners_; }

 private:
  friend Self;
  specification_with_listeners() = default;

  std::set<std::pair<session_id, std::uint64_t>> listeners_;
};

}  // namespace atomix::sim
