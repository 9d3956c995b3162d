// SPDX-License-Identifier: Apache-2.0
/// \file What a replicated state machine is: a pure class that obeys `replicated_machine`.
///
/// A machine gets operations in log order and answers through its context. It is deterministic: no
/// clock, no randomness, no threads, no unordered iteration; two machines that applied the same log
/// are equal. It is its own sequential specification.
#pragma once

#include "resources/machine/answer_limit.hpp"
#include "resources/machine/contexts.hpp"
#include "resources/machine/holder.hpp"
#include "resources/machine/op_list.hpp"
#include "resources/state/state.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>
#include <google/protobuf/message_lite.h>

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

namespace atomix::resources {

/// A reply whose only field is `yes`.
template <class Reply>
[[nodiscard]] Reply yes_or_no_reply(bool yes) {
  Reply reply;
  reply.set_yes(yes);
  return reply;
}

namespace detail {

template <class T>
concept message = std::derived_from<T, google::protobuf::MessageLite>;
template <class T>
inline constexpr bool is_message_or_error = false;
template <message T>
inline constexpr bool is_message_or_error<absl::StatusOr<T>> = true;

/// What `apply` and `query` may return.
template <class Returned, class T = std::remove_cvref_t<Returned>>
concept answer =
    std::is_void_v<T> || std::same_as<T, absl::Status> || message<T> || is_message_or_error<T>;

/// Makes `call`, and sends the reply that it returns, unless it has answered through `context`.
/// Returns its error, if any.
template <class Context, class Call>
[[nodiscard]] absl::Status send_returned_reply(Context& context, const Call& call) {
  using returned = std::remove_cvref_t<decltype(call())>;
  if constexpr (std::is_void_v<returned>) {
    call();
  } else if constexpr (std::same_as<returned, absl::Status>) {
    return call();
  } else if constexpr (message<returned>) {
    const auto& reply = call();
    if (!context.has_answer()) context.reply(reply);
  } else {
    static_assert(is_message_or_error<returned>, "apply() or query() returns no answer");
    const auto& reply = call();
    if (!reply.ok()) return reply.status();
    if (!context.has_answer()) context.reply(*reply);
  }
  return absl::OkStatus();
}

}  // namespace detail

/// Calls the machine's `apply`, sends the reply that it returns, and returns its error, if any. As
/// a template, it lets code compile for a machine without commands.
template <class M, class Command>
[[nodiscard]] absl::Status apply_to_machine(
    M& machine, commit_context& context, const Command& command) {
  return detail::send_returned_reply(
      context, [&]() -> decltype(auto) { return machine.apply(context, command); });
}
/// Like `apply_to_machine`, for the machine's `query`.
template <class M, class Query>
[[nodiscard]] absl::Status query_machine(
    const M& machine, query_context& context, const Query& question) {
  return detail::send_returned_reply(
      context, [&]() -> decltype(auto) { return machine.query(context, question); });
}

/// Optional: `void on_session_closed(commit_context&, session_id)`, for each session that ends and
/// has sent a command to this resource.
template <class M>
concept hears_closings = requires(M m, commit_context& context, session_id session) {
  m.on_session_closed(context, session);
};

/// Optional: `void on_timer(commit_context&, timer_key)`.
template <class M>
concept hears_timers =
    requires(M m, commit_context& context, timer_key key) { m.on_timer(context, key); };

/// Optional: `void settle(commit_context&)`, called once after all closings of one entry. Several
/// sessions may end at one entry: hand over what they held here and not in `on_session_closed`, or
/// it may go to a session that is about to end too.
template <class M>
concept settles = requires(M m, commit_context& context) { m.settle(context); };

/// Optional: `void on_deleted(commit_context&)`, the last call of a machine whose resource was
/// deleted. It must notify the sessions that wait.
template <class M>
concept hears_deletion = requires(M m, commit_context& context) { m.on_deleted(context); };

/// Optional: `void on_cluster_restored(commit_context&)`, at the first entry after a restore or a
/// recovery. Clients may have seen later states. Its index is above all of the old cluster.
template <class M>
concept hears_restores = requires(M m, commit_context& context) { m.on_cluster_restored(context); };

/// Optional: `using undo = op_list<...>`, the commands that only revert an earlier one, and so
/// neither change a fresh machine nor publish or schedule anything on it. They do not create a
/// missing resource, and are answered as a fresh one would answer. (A client may cancel a
/// subscription after its resource was deleted.)
template <class M>
concept has_undo = requires { typename M::undo; };

/// Optional: `using read_commands = op_list<...>`, those of its commands for which read access is
/// enough: listening, and giving up what the caller's own session holds. Those that are also in
/// `undo` need no access at all.
template <class M>
concept has_read_commands = requires { typename M::read_commands; };

/// Optional: `using freeing_commands = op_list<...>`, those of its commands that make its state
/// smaller, or are needed for that. A cluster that lacks space accepts only these, `undo` and
/// `read_commands`.
template <class M>
concept has_freeing_commands = requires { typename M::freeing_commands; };

/// Optional, for a message that was renamed, or whose package was:
///
///   static std::vector<std::string> former_names(const Message&) { return {"old.Name"}; }
template <class M, class Message>
concept was_renamed = requires(const Message& message) { M::former_names(message); };

/// Whether the encoded `operation` of `Commands` is one of `Some`.
template <class Commands, class... Some>
[[nodiscard]] bool is_one_of(op_list<Some...>, std::string_view operation) {
  static_assert((op_position<Commands, Some>::found && ...), "this message is not a command");
  if (operation.empty()) return false;
  const auto tag = static_cast<unsigned char>(operation.front());
  return ((op_position<Commands, Some>::value == tag) || ...);
}
/// Whether the encoded command is in the machine's `undo` list: see `has_undo`.
template <class Commands, class... Undo>
[[nodiscard]] bool undoes(op_list<Undo...> undo, std::string_view operation) {
  return is_one_of<Commands>(undo, operation);
}

/// Instead of `state()`, a machine may have `void walk(state_walk&) const`. Its state can then be
/// compared, but neither saved nor loaded.
template <class M>
concept walks_state = requires(const M& m, state_walk& walk) { m.walk(walk); };

/// The requirements on a machine, apart from one `apply` per command and one `query` per query:
///
///   Reply apply(commit_context&, const Command&);
///   Reply query(query_context&, const Query&) const;
///
/// Both return a Protobuf message, an `absl::StatusOr` of one, an `absl::Status` or nothing. An
/// answer that they have given through their context takes precedence.
/// For its state, see `resources/state/state.hpp`:
///
///   auto state() { return std::tie(...); }
///
/// The concepts above are optional, as are `events`, `holder` and `summary` (see
/// resources/machine/holder.hpp) and versions (see resources/machine/versions.hpp).
template <class M>
concept replicated_machine = std::default_initializable<M> && requires {
  { M::type_name } -> std::convertible_to<std::string_view>;
  typename M::commands;
  requires describes_state<M> || walks_state<M>;
};

/// Passes a machine's state to `walk`, whether the machine has `state()` or `walk()`.
template <class M>
void walk_machine(const M& machine, state_walk& walk) {
  if constexpr (walks_state<M>) {
    machine.walk(walk);
  } else {
    walk_state(machine, walk);
  }
}

}  // namespace atomix::resources
