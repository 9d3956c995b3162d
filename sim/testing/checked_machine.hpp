// SPDX-License-Identifier: Apache-2.0
/// \file A host for a user's machine that checks invariants while it runs. For `experiment`.
/// Internal: installed only because other headers need it.
#pragma once

#include "actors/history/value.hpp"
#include "sim/checker/models/machine_model.hpp"
#include "sim/checker/models/machine_words.hpp"
#include "sim/service/resources/user_type.hpp"

#include "resources/host/machine_registry.hpp"
#include "resources/host/typed_machine_host.hpp"
#include "resources/machine/declared_reply.hpp"
#include "resources/machine/listener_command.hpp"
#include "resources/machine/machine.hpp"

#include "raft/base/ids.hpp"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <typeindex>
#include <utility>
#include <vector>

namespace atomix::testing {

/// Is called when an invariant does not hold after everything up to `index` was applied.
using claim_listener = std::function<void(const std::string& claim, index_t index)>;

/// An operation as it is written in histories, see `checker::word_of`.
struct told_operation {
  std::string f;  ///< the operation's name; empty if it is malformed
  std::string argument;
  checker::value value = {};  ///< `argument` as a value
  /// Turns the reply to this operation into a value.
  std::function<checker::value(const std::string& reply)> read_reply = {};
};

/// Creates the host of a specification. Null: there is none.
using specification_maker = resources::machine_registry::factory;

/// One type of resource of an experiment.
class machine_type {
 public:
  machine_type() = default;
  machine_type(const machine_type&) = delete;
  machine_type& operator=(const machine_type&) = delete;
  virtual ~machine_type() = default;
  virtual void add_to(
      resources::machine_registry& machines,
      const claim_listener& broken,
      const specification_maker& plain) const = 0;
  /// Stands for the lists of its commands and queries.
  [[nodiscard]] virtual std::type_index operations() const = 0;
  [[nodiscard]] virtual told_operation tell(bool is_query, std::string_view operation) const = 0;
  [[nodiscard]] virtual std::string_view name() const = 0;
  [[nodiscard]] virtual resources::type_version version() const = 0;
  [[nodiscard]] virtual bool has_claims() const = 0;
};

template <class M>
[[nodiscard]] std::type_index operations_of() {
  return typeid(std::pair<typename M::commands, resources::queries_of<M>>);
}

/// An invariant of a machine.
template <class M>
struct claim_on {
  std::string claim;
  std::function<bool(const M&)> holds;
};

/// A server's machine host that also checks the invariants after each batch.
template <class M>
class checked_machine_host final : public resources::typed_machine_host<M>, public sim::user_type {
  using plain_host = resources::typed_machine_host<M>;

 public:
  checked_machine_host(
      std::vector<claim_on<M>> claims, claim_listener broken, specification_maker plain = nullptr)
      : claims_(std::move(claims)), broken_(std::move(broken)), plain_(std::move(plain)) {}

  [[nodiscard]] resources::batch_results run(const resources::batch& work) override {
    resources::batch_results results = plain_host::run(work);
    for (const resources::task& each : work.tasks)
      if (each.kind == resources::task_kind::upgraded) in_force_ = each.version;
    // Skip the check before M's version is in force: an earlier class holds the state, or added
    // fields have no meaning yet.
    if (work.clock->empty() || in_force_ < this->own_version() || this->stayed_at()) return results;
    for (const claim_on<M>& each : claims_) {
      if (!each.holds(this->machine())) broken_(each.claim, work.clock->back().index);
    }
    return results;
  }
  void begin_at(resources::type_version version) override {
    in_force_ = version;
    plain_host::begin_at(version);
  }
  /// A dormant host wakes up as a plain one, which would not check the invariants.
  [[nodiscard]] std::shared_ptr<resources::machine_host> dormant() const override {
    return claims_.empty() ? plain_host::dormant() : nullptr;
  }

  [[nodiscard]] std::unique_ptr<resources::machine_host> specification() const override {
    return plain_ ? plain_() : nullptr;
  }
  [[nodiscard]] std::unique_ptr<resources::machine_host> fresh_host() const override {
    return std::make_unique<plain_host>();
  }
  [[nodiscard]] std::vector<std::string> empty_queries() const override {
    std::vector<std::string> all;
    all.reserve(queries::size);
    for (std::size_t position = 0; position < queries::size; ++position)
      all.emplace_back(1, static_cast<char>(position));
    return all;
  }
  [[nodiscard]] std::string call_text(bool is_query, std::string_view operation) const override {
    if (is_query) return text_of(queries{}, operation);
    if (const auto own = resources::listener_command::decode(operation))
      return std::string{own->name()};
    return text_of(typename M::commands{}, operation);
  }
  [[nodiscard]] std::string event_text(std::string_view event) const override {
    return text_of(resources::events_of<M>{}, event);
  }
  // Only the machine knows the type, so the operation is tried on its present and its first state.
  [[nodiscard]] const google::protobuf::Descriptor* reply_type(
      bool is_query, std::string_view operation) const override {
    plain_host copy;
    const bool is_copied = copy.load(this->save().value_or(""));
    const auto* const found = is_copied ? type_of_reply(copy, is_query, operation) : nullptr;
    plain_host fresh;
    return found != nullptr ? found : type_of_reply(fresh, is_query, operation);
  }

 private:
  using queries = resources::queries_of<M>;

  template <class List>
  static std::string text_of(List messages, std::string_view bytes) {
    std::string text;
    static_cast<void>(
        resources::decode_op(messages, bytes, [&text]<class Message>(const Message& message) {
          if constexpr (std::is_base_of_v<google::protobuf::Message, Message>)
            text = sim::text_with_type(message);
        }));
    return text;
  }

  // A returned reply has its type also if the machine refuses the operation.
  template <class Operation>
  static void note_declared_reply([[maybe_unused]] checker::model_answer& answer) {
    using reply = resources::detail::declared_reply<M, Operation>;
    if constexpr (requires { reply::descriptor(); }) answer.reply_type = reply::descriptor();
  }

  static const google::protobuf::Descriptor* type_of_reply(
      plain_host& scratch, bool is_query, std::string_view operation) {
    checker::model_answer answer;
    checker::model_query asking{answer, session_id{1}};
    checker::model_commit applying{answer, index_t{1}, session_id{1}};
    M& machine = const_cast<M&>(
        scratch
            .machine());  // NOLINT(cppcoreguidelines-pro-type-const-cast): a host lends only a view
    const auto ask = [&](const auto& op) {
      note_declared_reply<std::decay_t<decltype(op)>>(answer);
      resources::query_machine(machine, asking, op).IgnoreError();
    };
    const auto apply = [&](const auto& op) {
      note_declared_reply<std::decay_t<decltype(op)>>(answer);
      resources::apply_to_machine(machine, applying, op).IgnoreError();
    };
    try {
      static_cast<void>(
          is_query ? resources::decode_op(queries{}, operation, ask)
                   : resources::decode_op(typename M::commands{}, operation, apply));
    } catch (...) {
      return nullptr;
    }
    return answer.reply_type;
  }

  std::vector<claim_on<M>> claims_;
  claim_listener broken_;
  specification_maker plain_;
  resources::type_version in_force_ = resources::newest_version;
};

template <resources::replicated_machine M>
class machine_type_of final : public machine_type {
 public:
  std::vector<claim_on<M>> claims;

  void add_to(
      resources::machine_registry& machines,
      const claim_listener& broken,
      const specification_maker& plain) const override {
    machines.add(std::string(M::type_name), [checks = claims, broken, plain] {
      return std::make_unique<checked_machine_host<M>>(checks, broken, plain);
    });
  }
  [[nodiscard]] std::type_index operations() const override { return operations_of<M>(); }

  [[nodiscard]] told_operation tell(bool is_query, std::string_view operation) const override {
    told_operation told;
    if (const auto own = resources::listener_command::decode(operation)) told.f = own->name();
    const auto tell_one = [&](const auto& message) {
      const checker::value argument = checker::value_of(message);
      told.f = checker::word_of(message);
      told.value = argument;
      if (!argument.is_nil()) told.argument = checker::to_text(argument);
    };
    static_cast<void>(
        is_query ? resources::decode_op(resources::queries_of<M>{}, operation, tell_one)
                 : resources::decode_op(typename M::commands{}, operation, tell_one));
    told.read_reply = [is_query, asked = std::string{operation}](const std::string& reply) {
      const checked_machine_host<M> fresh{{}, nullptr};
      return sim::value_of_reply(fresh.reply_type(is_query, asked), reply);
    };
    return told;
  }
  [[nodiscard]] std::string_view name() const override { return M::type_name; }
  [[nodiscard]] resources::type_version version() const override {
    return resources::version_of<M>;
  }
  [[nodiscard]] bool has_claims() const override { return !claims.empty(); }
};

}  // namespace atomix::testing
