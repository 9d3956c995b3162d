// SPDX-License-Identifier: Apache-2.0
/// \file A replicated machine as the sequential specification of a history. Its operations are
/// written as `machine_words.hpp` describes. A process is a session; `end-session` ends it, with
/// all that it held. A failed operation with the result `:refused` is one that the machine refused.
///
/// It supports only behaviour that does not depend on time, because histories have no log time. Log
/// indices ("places") need not be recorded: the first result that shows one defines it, see
/// `stand_ins.hpp`. Events are ignored. Operations are tried on copies, so the machine must be
/// copyable, and only what it walks counts as its state.
#pragma once

#include "sim/checker/history/cat.hpp"
#include "sim/checker/models/machine_walks.hpp"
#include "sim/checker/models/machine_words.hpp"
#include "sim/checker/models/model.hpp"
#include "sim/checker/models/stand_ins.hpp"

#include "resources/machine/machine.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/status.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::checker {

/// What a machine answered; the same for commands and queries.
struct model_answer {
  value result;
  value first;  ///< the first field of the reply
  bool failed = false;
  bool wants_time = false;
  bool has_reply = false;
  const google::protobuf::Descriptor* reply_type = nullptr;

  void take(const google::protobuf::MessageLite& reply) {
    // All operations here are full messages: `machine_model` asks for their names.
    const auto& full = dynamic_cast<const google::protobuf::Message&>(reply);
    result = value_of(full);
    first = first_of(full);
    has_reply = true;
    reply_type = full.GetDescriptor();
  }
  /// Records the status that the machine returned.
  void end_with(const absl::Status& status) { failed = failed || (!status.ok() && !has_reply); }
};

class model_commit final : public resources::commit_context {
 public:
  model_commit(model_answer& answer, index_t index, session_id caller)
      : answer_(answer), index_(index), caller_(caller) {}
  [[nodiscard]] index_t index() const override { return index_; }
  [[nodiscard]] log_time now() const override {
    answer_.wants_time = true;
    return log_time{1};
  }
  [[nodiscard]] session_id session() const override { return caller_; }
  void reply(const google::protobuf::MessageLite& result) override { answer_.take(result); }
  void fail(const absl::Status&) override { answer_.failed = true; }
  [[nodiscard]] bool has_answer() const override { return answer_.failed || answer_.has_reply; }
  void publish(session_id, std::string) override {}
  void schedule(resources::timer_key, log_time) override { answer_.wants_time = true; }
  void cancel(resources::timer_key) override {}

 private:
  model_answer& answer_;
  index_t index_;
  session_id caller_;
};

class model_query final : public resources::query_context {
 public:
  model_query(model_answer& answer, session_id caller) : answer_(answer), caller_(caller) {}
  [[nodiscard]] log_time now() const override { return log_time{1}; }
  [[nodiscard]] session_id session() const override { return caller_; }
  void reply(const google::protobuf::MessageLite& result) override { answer_.take(result); }
  void fail(const absl::Status&) override { answer_.failed = true; }
  [[nodiscard]] bool has_answer() const override { return answer_.failed || answer_.has_reply; }

 private:
  model_answer& answer_;
  session_id caller_;
};

/// A model that runs the machine `M` as the specification.
/// A state is an index into a list of machines, which differ in their content or in what is known
/// about the log indices that they hold.
template <resources::replicated_machine M>
  requires std::copy_constructible<M>
class machine_model final : public model {
 public:
  /// Starts with a default-constructed machine. `name` appears in messages.
  explicit machine_model(std::string name) : name_(std::move(name)) { number(M{}, {}); }

  [[nodiscard]] std::string_view name() const override { return name_; }

  [[nodiscard]] absl::Status accepts(const operation& op) const override {
    if (op.f == end_session) return absl::OkStatus();
    absl::Status filled = absl::OkStatus();
    model_answer answer;
    const auto look = [&](auto& message) {
      filled = fill(message, op.argument);
      answer.wants_time = has_time_limit(message);
    };
    const auto apply = [&](auto& message) {
      look(message);
      if (!filled.ok()) return;
      model_commit context{answer, stand_ins{}.next_place(), caller_of(op)};
      M fresh;
      resources::apply_to_machine(fresh, context, message).IgnoreError();
    };
    if (!with(typename M::commands{}, op, apply) && !with(resources::queries_of<M>{}, op, look))
      return absl::InvalidArgumentError(cat("'", op.f, "' is no operation of a ", name_, "."));
    if (!answer.wants_time) return filled;
    return absl::InvalidArgumentError(
        cat("'", op.f, "' of a ", name_, " depends on time, which a history does not tell."));
  }
  [[nodiscard]] value initial() const override { return value{0}; }
  [[nodiscard]] bool knows_callers() const override { return true; }
  [[nodiscard]] bool has_sessions() const override { return true; }
  [[nodiscard]] bool failed_tells(const operation& op) const override {
    return op.result.is_word("refused");
  }
  [[nodiscard]] bool observes(const operation& op) const override {
    return with(resources::queries_of<M>{}, op, [](auto&) {});
  }

  [[nodiscard]] std::optional<value> step(const value& state, const operation& op) override {
    const auto from = static_cast<std::size_t>(*state.as<std::int64_t>());
    const auto as_told = attempt(from, op, states_[from].known);
    const bool tells = op.known == certainty::ok && !may_only_confirm(op);
    if (as_told && (tells || changed(from, *as_told))) return value{*as_told};
    // The operation may name a log index that no result has shown yet, because the client learned
    // it from an event.
    const std::uint64_t meant = place_meant_by(op);
    for (std::size_t i = 0; meant != 0 && i < states_[from].places.size(); ++i) {
      stand_ins known = states_[from].known;
      if (known.place_told_as(meant) || !known.equate(states_[from].places[i], meant)) continue;
      const auto next = attempt(from, op, std::move(known));
      if (next && (tells || changed(from, *next))) return value{*next};
    }
    return as_told ? std::optional{value{*as_told}} : std::nullopt;
  }

  [[nodiscard]] std::string show(const value& state) const override {
    const auto at = static_cast<std::size_t>(*state.as<std::int64_t>());
    const std::string answers = answers_of(states_[at], resources::queries_of<M>{});
    const std::string_view words = answers.empty() ? "" : " and answers ";
    return cat("the ", name_, " holds [", states_[at].text, "]", words, answers);
  }

 private:
  static constexpr std::string_view end_session = "end-session";

  struct known_state {
    M machine;
    stand_ins known;
    std::vector<std::uint64_t> places;  // the log indices that the machine holds
    std::string exact;                  // the machine's state, without `known`
    std::string text;
  };

  // Returns, as text, the machine's answers to all queries that have no arguments.
  template <class... Queries>
  static std::string answers_of(const known_state& of, resources::op_list<Queries...>) {
    std::string text;
    [[maybe_unused]] const auto ask = [&](const auto& question) {
      if (question.GetDescriptor()->field_count() != 0) return;
      model_answer answer;
      model_query context{answer, {}};
      resources::query_machine(of.machine, context, question).IgnoreError();
      const std::string said = to_text(with_names(answer.result, of.known));
      append(text, text.empty() ? "" : ", ", word_of(question), " with ", said);
    };
    (ask(Queries{}), ...);
    return text;
  }

  // Calls `use` with an empty message of the type that `op` names; false if there is none.
  template <class... Messages, class Use>
  static bool with(resources::op_list<Messages...>, const operation& op, Use&& use) {
    [[maybe_unused]] const auto try_one = [&]<class Message>(Message message) {
      if (word_of(message) != op.f) return false;
      use(message);
      return true;
    };
    return (try_one(Messages{}) || ...);
  }

  static session_id caller_of(const operation& op) {
    const auto* process = op.process.as<std::int64_t>();
    return stand_ins::session(process == nullptr ? 0 : *process);
  }

  static std::uint64_t place_meant_by(const operation& op) {
    std::uint64_t place = 0;
    const auto look = [&](auto& message) {
      static_cast<void>(fill(message, op.argument));
      place = place_meant(message);
    };
    static_cast<void>(
        with(typename M::commands{}, op, look) || with(resources::queries_of<M>{}, op, look));
    return place;
  }

  [[nodiscard]] bool changed(std::size_t from, std::int64_t to) const {
    return states_[from].exact != states_[static_cast<std::size_t>(to)].exact;
  }

  // Returns the state after `op`, or nothing if its result contradicts the machine or `known`.
  std::optional<std::int64_t> attempt(std::size_t from, const operation& op, stand_ins known) {
    M after = states_[from].machine;
    model_answer answer;
    const session_id caller = caller_of(op);
    const auto ready = [&](auto& message) {
      static_cast<void>(fill(message, op.argument));
      if (const auto own = known.place_told_as(place_meant(message))) mean_place(message, *own);
    };
    const auto ask = [&](auto& message) {
      ready(message);
      model_query context{answer, caller};
      answer.end_with(resources::query_machine(after, context, message));
    };
    const auto apply = [&](auto& message) {
      ready(message);
      model_commit context{answer, known.next_place(), caller};
      answer.end_with(resources::apply_to_machine(after, context, message));
    };
    if (op.f == end_session) {
      model_commit context{answer, known.next_place(), {}};
      if constexpr (resources::hears_closings<M>) after.on_session_closed(context, caller);
      if constexpr (resources::settles<M>) after.settle(context);
      known.forget(caller);
    } else if (
        !with(resources::queries_of<M>{}, op, ask) && !with(typename M::commands{}, op, apply)) {
      return std::nullopt;
    }
    if (!fits(op, answer, known)) return std::nullopt;
    return number(std::move(after), std::move(known));
  }

  // Whether the recorded result is missing, or repeats the argument of a command.
  [[nodiscard]] bool may_only_confirm(const operation& op) const {
    return observes(op) ? unobserved(op.result) : op.result.is_nil() || op.result == op.argument;
  }

  // Such a result counts if the history is strict, and the reply could have been just that. The
  // results `true` and `:ok` of a command count whenever it could.
  [[nodiscard]] bool is_silent(const operation& op, const model_answer& answer) const {
    if (may_only_confirm(op) && unobserved({})) return true;
    const bool says_ok = op.result == value{true} || op.result.is_word("ok") || op.result == "ok";
    return (may_only_confirm(op) || (says_ok && !observes(op)))
           && !can_be_reply(op.result, answer.reply_type);
  }

  // Whether the recorded result matches the machine's answer. A result that is not a map is
  // compared with the first field.
  [[nodiscard]] bool fits(const operation& op, const model_answer& answer, stand_ins& known) const {
    if (op.known != certainty::ok) return op.known == certainty::unknown || answer.failed;
    if (answer.failed) return false;
    if (is_silent(op, answer)) return true;
    const value& told = without_field_name(op.result, answer.reply_type);
    const bool names_fields =
        told.as<dictionary>() != nullptr && can_be_reply(told, answer.reply_type);
    const bool whole = names_fields || told == answer.result;
    return shows(told, whole ? answer.result : answer.first, known);
  }

  std::int64_t number(M machine, stand_ins known) {
    held_places held;
    resources::walk_machine(machine, held);
    known.keep(held.places());
    written_walk walk{held.places(), known};
    resources::walk_machine(machine, walk);
    const auto [found, fresh] = numbers_.try_emplace(
        cat(walk.exact(), known.text(held.places())), static_cast<std::int64_t>(states_.size()));
    if (fresh) {
      states_.push_back(
          {std::move(machine), std::move(known), held.places(), walk.exact(), walk.text()});
    }
    return found->second;
  }

  std::string name_;
  std::vector<known_state> states_;
  std::map<std::string, std::int64_t> numbers_;  // state numbers, by a text that tells states apart
};

}  // namespace atomix::checker
