// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::of`: the handle for any machine.
///
///     const auto pool = client.get<atomix::of<quota>>("pool");
///     const absl::StatusOr<Remaining> left = pool.call(reserve).get();
///     const auto listening = pool.on<Exhausted>([](const Exhausted& event) { ... });
#pragma once

#include "resources/handle/handle.hpp"
#include "resources/handle/reply.hpp"
#include "resources/machine/declared_reply.hpp"
#include "resources/machine/listener_command.hpp"
#include "resources/machine/versions.hpp"

#include <concepts>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace atomix {
namespace resources::detail {

// The default for the reply of `of::call`.
struct as_returned {};

// The reply that `of::call` decodes. Does not compile if the call is a mistake.
template <class M, class Message, class Named>
struct checked_call {
  using facts = operation_facts<M, Message>;
  using declared = declared_reply<M, Message>;
  static constexpr bool is_named = !std::is_same_v<Named, as_returned>;
  using reply = std::conditional_t<is_named, Named, declared>;

  // Plain bools keep the compiler's messages short.
  static constexpr bool is_listed = facts::is_command != facts::is_query;
  static constexpr bool knows_reply =
      !is_listed || is_named || !facts::is_query || !std::is_void_v<typename facts::returned>;
  static constexpr bool names_its_reply =
      !is_named || (std::is_void_v<declared> ? message<Named> : std::is_same_v<Named, declared>);
  static_assert(is_listed, "call() needs a message that is either in 'commands' or in 'queries'.");
  static_assert(
      knows_reply,
      "This query() returns nothing, so its reply is unknown. Return the reply, or name it: "
      "call<Reply>(question).");
  static_assert(
      names_its_reply, "call<Reply>() must name the message with which the machine answers.");
  static constexpr bool is_sound = is_listed && knows_reply && names_its_reply;
};

}  // namespace resources::detail

/// Calls the machine `M` with its own messages. Thread-safe.
///
/// Certainty: after a failed command, `certainty_of` tells whether it may have taken effect.
template <class M>
class of : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = M::type_name;

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  of(std::shared_ptr<invoker> session, std::string name)
      : handle(std::move(session), std::move(name), type_name) {}

  /// A copy whose queries ask for `level`.
  [[nodiscard]] of with(consistency level) const { return asking(*this, level); }
  /// A copy whose commands are sent only while `grant` is held: see `fenced`.
  [[nodiscard]] of under(const grant_fence& grant) const { return fenced(*this, grant); }

  /// Sends a command or a query. Returns a future of the message that the machine's `apply` or
  /// `query` returns, or a `future<void>` if that returns none. If the machine answers with
  /// `c.reply`, name the message: `call<Reply>(operation)`.
  /// Errors: those of the machine; invalid_argument – a `string` field is not UTF-8.
  template <class Reply = resources::detail::as_returned, class Message>
  [[nodiscard]] auto call(const Message& operation) const {
    using checked = resources::detail::checked_call<M, Message, Reply>;
    // After a mistake nothing more is compiled, so the message stays short.
    if constexpr (!checked::is_sound) {
      return ready_future<void>(absl::OkStatus());
    } else {
      return send<typename checked::reply, checked::facts::is_query>(operation);
    }
  }

  /// Calls `listener` with each `Event` that the machine publishes to all listeners, or to this
  /// session, while the result lives. Creates the resource. Read access is enough.
  template <class Event, class Listener>
  [[nodiscard]] subscription on(Listener listener) const {
    using events = resources::events_of<M>;
    constexpr bool is_listed = resources::op_position<events, Event>::found;
    constexpr bool may_listen = !is_listed || resources::takes_listeners<M>;
    constexpr bool takes_event = std::is_invocable_v<Listener&, const Event&>;
    static_assert(is_listed, "on<Event>() needs a message that is in the machine's 'events'.");
    static_assert(takes_event, "The listener of on<Event>() must take a 'const Event&'.");
    static_assert(
        may_listen,
        "A command of this machine has a field 'listener', so it keeps its listeners itself. "
        "Publish with c.publish(event), and add 'static constexpr bool takes_listeners = true'.");
    if constexpr (is_listed && may_listen && takes_event) {
      const auto own = std::make_shared<Listener>(std::move(listener));
      return subscribe(
          {encode_listener<true>, encode_listener<false>}, [own](index_t, std::string_view bytes) {
            if (resources::is_encoded_as<events, Event>(bytes)) (*own)(decode_event<Event>(bytes));
          });
    }
    return {};
  }

 private:
  template <class Reply, bool IsQuery, class Message>
  [[nodiscard]] future<Reply> send(const Message& operation) const {
    using list = std::conditional_t<IsQuery, resources::queries_of<M>, typename M::commands>;
    std::string bytes = resources::encode_op<list>(operation);
    // Protobuf encodes such a message, but a server could not tell it from an unknown one.
    if (!resources::decode_op_as<list, Message>(bytes)) {
      return ready_future<Reply>(absl::InvalidArgumentError(
          std::string{operation.GetTypeName()}
          + " cannot be parsed. If a string field is not UTF-8, give it the type bytes."));
    }
    if constexpr (IsQuery) return query<Reply>(std::move(bytes), {}, decode<Reply>);
    return command<Reply>(std::move(bytes), decode<Reply>, rule_for<Message>());
  }

  template <class Reply>
  static result_t<Reply> decode(const absl::StatusOr<outcome>& reply) {
    if constexpr (std::is_void_v<Reply>) {
      return reply.status();
    } else {
      return resources::parse_reply<Reply>(reply);
    }
  }

  // The client logs what a listener throws, and goes on.
  template <class Event>
  static Event decode_event(std::string_view bytes) {
    auto event = resources::decode_as<resources::events_of<M>, Event>(bytes);
    if (event) return *std::move(event);
    throw std::runtime_error("an event " + std::string{Event{}.GetTypeName()} + " is malformed");
  }

  // A client that has lost a grant may still take back its own commands.
  template <class Command>
  static constexpr after_loss rule_for() {
    if constexpr (resources::has_undo<M>) {
      if (resources::op_position<typename M::undo, Command>::found) return after_loss::send;
    }
    return after_loss::refuse;
  }

  template <bool Adds>
  static std::string encode_listener(listener_id listener) {
    return resources::listener_command{Adds, listener.value()}.encode();
  }
};

}  // namespace atomix
