// SPDX-License-Identifier: Apache-2.0
/// \file What all handles share: a name, a session, and calls with a typed result. A handle is
/// thin, cheap to copy, and may be used from any thread.
#pragma once

#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/consistency.hpp"
#include "resources/handle/fenced_grant.hpp"
#include "resources/handle/future.hpp"
#include "resources/handle/invoker.hpp"
#include "resources/handle/listening.hpp"
#include "resources/handle/subscription.hpp"
#include "resources/handle/time_limit.hpp"

#include <chrono>
#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace atomix {

namespace resources {
struct handle_access;
// Defined in resources/machine/op_list.hpp, which needs Protobuf.
// NOLINTBEGIN(readability-redundant-declaration)
template <class List, class Message>
[[nodiscard]] std::string encode_op(const Message& message);
// NOLINTEND(readability-redundant-declaration)
}  // namespace resources

/// The consistency of a query; absent: the level set by `with`, or else `atomic`.
using freshness = std::optional<consistency>;

class handle;

/// Returns a copy of any handle whose commands are sent only while `grant` is held. So the cluster
/// applies none of them outside the grant, unless another client ends that by a forced deletion,
/// `group::remove_member` or an access rule. Queries, listeners, workers, calls that wait for a
/// grant or an element, and the bus are not fenced.
/// Errors of its commands: failed_precondition – see `is_fenced_off`; invalid_argument – the grant
///                         belongs to another session.
template <std::derived_from<handle> Handle>
[[nodiscard]] Handle fenced(Handle copy, const grant_fence& grant);

/// The base of all handles: the name of a resource, and the session through which it is called.
/// Derive from it for a resource type of your own. Cheap to copy. Thread-safe.
class handle {
 public:
  /// The name that identifies the resource in its cluster.
  [[nodiscard]] const std::string& name() const { return resource_.name; }
  /// The `type_name` of the resource's machine, such as "lock".
  [[nodiscard]] const std::string& type() const { return resource_.type; }

  /// Deletes the resource and its listeners, which get events for the removed content, then
  /// `on_deleted`. Waiting calls end. The next use, by any client, creates a new resource.
  /// Errors: failed_precondition – a session holds this lock or permits of this semaphore, or leads
  ///         this election or group.
  [[nodiscard]] future<void> destroy() const;
  /// Does not compile: in other libraries, `remove()` takes one element. Compilers show the next
  /// line with their error.
  void remove() const = delete;  // call destroy() to delete the whole resource, for all clients

  /// Like `destroy`, but also if the resource is held. The holder learns of that late, so another
  /// client may get a grant of the same name while it still works.
  [[nodiscard]] future<void> force_destroy() const;

  /// Ready when all other clients have handled the events caused by this client's changes so far,
  /// in any resource: their listeners have returned. A client that is out of reach is waited for
  /// until its session ends.
  [[nodiscard]] future<void> events_handled() const;

  /// Calls `listener` when this client loses the right to read the resource after it has sent a
  /// command to it. For types whose calls wait, also when it loses the right to write.
  [[nodiscard]] listening on_denied(std::function<void(const absl::Status&)> listener) const;

  /// Returns the result of `call`, or deadline_exceeded after `timeout` of real time, also during
  /// an outage. Use the result in place of `call`. A wait for a grant or an element is then
  /// withdrawn, and what it got too late is given back. Any other call goes on.
  /// Certainty: unknown after the deadline.
  template <class T>
  [[nodiscard]] future<T> within(std::chrono::milliseconds timeout, const future<T>& call) const {
    return resources::with_time_limit(*session_, timeout, call);
  }

 protected:
  /// Sends nothing. Requires: `session` is not null, and `type` is the machine's `type_name`.
  handle(std::shared_ptr<invoker> session, std::string name, std::string_view type)
      : session_(std::move(session)), resource_{std::move(name), std::string(type)} {}

  /// What becomes of a command of an unfenced handle while the client has a lost guard.
  enum class after_loss : std::uint8_t {
    refuse,  ///< it is a write, which may rely on the lost grant
    send,    ///< it only acquires, renews or releases something of the client's own
  };

  // NOLINTBEGIN(performance-unnecessary-value-param): the calls depend on types that are not known
  // yet, so clang-tidy does not see that they take the operation over.

  /// Sends a command. `decode` converts the reply, an `absl::StatusOr<outcome>`, to `result_t<T>`.
  template <class T, class Decode>
  [[nodiscard]] future<T> command(
      std::string operation, Decode decode, after_loss rule = after_loss::refuse) const {
    const promise<T> p{callbacks()};
    pass_command(std::move(operation), completing(p, std::move(decode)), rule);
    return p.get_future();
  }
  /// Sends a query, which changes nothing. `decode` is as for `command`.
  template <class T, class Decode>
  [[nodiscard]] future<T> query(std::string operation, freshness level, Decode decode) const {
    const promise<T> p{callbacks()};
    session_->query(
        resource_, std::move(operation), level.value_or(level_), completing(p, std::move(decode)));
    return p.get_future();
  }
  /// Encodes and sends a command of `Machine`: `command<machine>(op, decode)`.
  template <class Machine, class Message, class Decode, class List = typename Machine::commands>
  [[nodiscard]] auto command(
      const Message& op, Decode decode, after_loss rule = after_loss::refuse) const {
    return command<decoded_by<Decode>>(resources::encode_op<List>(op), std::move(decode), rule);
  }
  /// Encodes and sends a query of `Machine`: `query<machine>(op, level, decode)`.
  template <class Machine, class Message, class Decode, class List = typename Machine::queries>
  [[nodiscard]] auto query(const Message& op, freshness level, Decode decode) const {
    return query<decoded_by<Decode>>(resources::encode_op<List>(op), level, std::move(decode));
  }
  // NOLINTEND(performance-unnecessary-value-param)
  /// Sends a command, for calls that may end later than their command. `done` runs on the session's
  /// thread.
  /// It is a template so that the guard around `done` needs no allocation of its own.
  template <class Done = completion>
  void send_command(std::string operation, Done done, after_loss rule = after_loss::refuse) const {
    pass_command(
        std::move(operation),
        [log = callbacks(), done = std::move(done)](absl::StatusOr<outcome>&& reply) mutable {
          resources::run_callback({"A completion", {}, log.get()}, [&] { done(std::move(reply)); });
        },
        rule);
  }

  /// The session that carries this handle's calls.
  [[nodiscard]] const std::shared_ptr<invoker>& session() const { return session_; }
  /// `session` without the fence of `under`, for what outlives a call or only reads.
  [[nodiscard]] const std::shared_ptr<invoker>& unfenced_session() const {
    return unfenced_ == nullptr ? session_ : unfenced_;
  }
  /// Where continuations and listeners of users run.
  [[nodiscard]] std::shared_ptr<callback_queue> callbacks() const { return session_->callbacks(); }

  /// The consistency of queries that name none.
  [[nodiscard]] consistency default_level() const { return level_; }
  /// Returns `copy` with `level` as the default consistency of its queries.
  template <class Handle>
  [[nodiscard]] static Handle asking(Handle copy, consistency level) {
    copy.level_ = level;
    return copy;
  }
  /// Returns `copy` marked so that its commands ask to remove the resource whenever it holds
  /// nothing.
  template <class Handle>
  [[nodiscard]] static Handle made_temporary(Handle copy) {
    copy.is_temporary_ = true;
    return copy;
  }
  /// Whether this handle came from `made_temporary`.
  [[nodiscard]] bool is_temporary() const { return is_temporary_; }
  /// Registers with the machine by `operations`, and passes its encoded events to `listener` while
  /// the result lives.
  [[nodiscard]] subscription subscribe(
      listen_operations operations, event_listener listener) const {
    return {unfenced_session(), resource_, std::move(operations), std::move(listener)};
  }

 private:
  template <std::derived_from<handle> Handle>
  friend Handle fenced(Handle copy, const grant_fence& grant);
  friend struct resources::handle_access;

  void add_fence(const fenced_grant& grant);
  void pass_command(std::string&& operation, completion&& done, after_loss rule) const {
    if (rule == after_loss::send)
      return session_->command(resource_, std::move(operation), std::move(done));
    session_->guarded_command(resource_, std::move(operation), std::move(done));
  }

  template <class Decode>
  using decoded_by =
      typename value_of_result<std::invoke_result_t<Decode, absl::StatusOr<outcome>>>::type;

  template <class T, class Decode>
  static completion completing(const promise<T>& p, Decode decode) {
    return [p, decode = std::move(decode)](absl::StatusOr<outcome>&& reply) {
      p.fail_if_throws("A decoder of replies", [&] { p.set(decode(std::move(reply))); });
    };
  }

  std::shared_ptr<invoker> session_;
  std::shared_ptr<invoker> unfenced_;  // null: `session_` has no fence
  resource_name resource_;
  consistency level_ = consistency::atomic;
  bool is_temporary_ = false;
};

template <std::derived_from<handle> Handle>
Handle fenced(Handle copy, const grant_fence& grant) {
  static_cast<handle&>(copy).add_fence(grant.grant);
  return copy;
}

}  // namespace atomix
