// SPDX-License-Identifier: Apache-2.0
/// \file Resources for CAF actors: any handle becomes a typed actor. Calls are requests, events are
/// messages, and errors keep their certainty. Link with `atomix::caf`.
///
///     const auto hits = atomix::spawn_resource(system, context.get<atomix::counter>("hits"));
///     atomix::request(self, hits, [](auto& counter) { return counter.add_and_get(2); })
///         .then([](const absl::StatusOr<std::int64_t>& sum) { ... });
///
/// This works in the actor system of a `context`, and in any other one of this process.
#pragma once

#ifdef ATOMIX_OWN_CAF
#error "This Atomix was built with ATOMIX_OWN_CAF: programs cannot share its actors."
#endif

#include "resources/handle/future.hpp"

#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

namespace atomix {

/// The message that `request` sends.
template <class Handle>
struct resource_call {
  /// Makes the call in the resource's actor, and sends the result to `caller`.
  std::function<void(const Handle&, const caf::strong_actor_ptr& caller, caf::message_id)> run;
};

/// An actor that wraps a handle. It makes the calls of one sender in their order, and ends with its
/// last reference.
template <class Handle>
using resource_actor = caf::typed_actor<caf::reacts_to<resource_call<Handle>>>;

/// What a listener was called with: see `as_events`. `Tag` tells events of one type apart.
template <class T, class Tag = void>
struct resource_event {
  T value;  ///< a copy of the listener's argument
};

/// Work for an actor, such as an `assigned_task`: see `as_work`. It fails if `done` is dropped.
template <class T>
struct resource_work {
  T value;             ///< what to work on
  promise<void> done;  ///< set it to ok or to an error when the work ends
};

/// A message of a bus or a group: see `as_questions`. It fails if `answer` is dropped.
template <class T, class Tag = void>
struct resource_question {
  T value;                      ///< the received message
  promise<std::string> answer;  ///< set it to reply to the sender
};

}  // namespace atomix

// These messages stay within one process.
template <class Handle>
struct caf::allowed_unsafe_message_type<atomix::resource_call<Handle>> : std::true_type {};
template <class T, class Tag>
struct caf::allowed_unsafe_message_type<atomix::resource_event<T, Tag>> : std::true_type {};
template <class T>
struct caf::allowed_unsafe_message_type<atomix::resource_work<T>> : std::true_type {};
template <class T>
struct caf::allowed_unsafe_message_type<absl::StatusOr<T>> : std::true_type {};
template <class T, class Tag>
struct caf::allowed_unsafe_message_type<atomix::resource_question<T, Tag>> : std::true_type {};
template <>
struct caf::allowed_unsafe_message_type<absl::Status> : std::true_type {};

namespace atomix {
namespace resources {

template <class T>
future<T> reply_for(future<T> returned, const caf::strong_actor_ptr& /*caller*/) {
  return returned;
}

template <std::copy_constructible T>
future<T> reply_for(T returned, const caf::strong_actor_ptr& /*caller*/) {
  return ready_future<T>(std::move(returned));
}

// Keeps a subscription, a worker or the like alive until `caller` ends. The reply points to it.
template <class T>
future<std::shared_ptr<T>> reply_for(T returned, const caf::strong_actor_ptr& caller) {
  using kept = std::shared_ptr<T>;
  const kept made = std::make_shared<T>(std::move(returned));
  caller->get()->attach_functor([made] {});
  if constexpr (requires { made->ready(); }) {
    return transform<kept>(made->ready(), [weak = std::weak_ptr{made}](const absl::Status& how) {
      return how.ok() ? absl::StatusOr<kept>{weak.lock()} : absl::StatusOr<kept>{how};
    });
  } else {
    return ready_future<kept>(made);
  }
}

/// Cancels a call when the calling actor ends. Otherwise a lock or an element would be granted to a
/// dead actor.
class cancel_at_exit final : public caf::attachable {
 public:
  template <class T>
  static void watch(const caf::strong_actor_ptr& caller, const future<T>& call) {
    if (call.control() == nullptr) return;
    caller->get()->attach(std::make_unique<cancel_at_exit>(call.control()));
    call.then([caller, name = token{token::anonymous, call.control().get()}](const auto&) {
      caller->get()->detach(name);
    });
  }

  explicit cancel_at_exit(std::shared_ptr<call_control> call) : call_(std::move(call)) {}
  void actor_exited(const caf::error& /*why*/, caf::execution_unit* /*host*/) override {
    call_->cancel();
    call_->give_up();  // the grant may have come first
  }
  bool matches(const token& what) override { return what.ptr == call_.get(); }

 private:
  std::shared_ptr<call_control> call_;
};

// A listener does not keep its actor alive.
template <class Message>
void send_if_alive(const caf::actor_addr& to, Message message) {
  if (const auto alive = caf::actor_cast<caf::actor>(to)) caf::anon_send(alive, std::move(message));
}

}  // namespace resources

/// Starts an actor that owns `handle`. Send it calls with `request`.
template <class Handle>
[[nodiscard]] resource_actor<Handle> spawn_resource(caf::actor_system& system, Handle handle) {
  using actor = resource_actor<Handle>;
  const auto serve = [](typename actor::pointer self, const Handle& own) {
    return typename actor::behavior_type{[self, own](const resource_call<Handle>& call) {
      caf::message_id& id = self->current_mailbox_element()->mid;
      call.run(own, self->current_sender(), id.response_id());
      id.mark_as_answered();
    }};
  };
  return system.spawn(serve, std::move(handle));
}

/// Sends `call`, a function of the handle, as a request of `self`. Go on with CAF's `then` or
/// `await`. `call` runs later, so it captures by value. The type of the reply follows from the
/// return type of `call`:
///
/// - `future<T>`, or a plain `T`: `absl::StatusOr<T>`; for `future<void>`, `absl::Status`.
/// - A subscription, a worker or the like: `absl::StatusOr<std::shared_ptr<T>>`, when it is ready.
///   It lives until `self` ends, or until it is cancelled through that pointer.
///
/// After `timeout`, and when `self` ends, the call is cancelled: see `future::cancel`.
template <class Self, class Handle, std::invocable<const Handle&> Call>
auto request(
    Self&& self,
    const resource_actor<Handle>& resource,
    Call call,
    std::optional<std::chrono::nanoseconds> timeout = {}) {
  using returned = std::invoke_result_t<Call, const Handle&>;
  using reply = typename decltype(resources::reply_for(std::declval<returned>(), {}))::result;
  const auto steps = std::make_shared<resources::call_steps>([] {});
  if (timeout) {
    caf::delayed_anon_send(
        resource, *timeout, resource_call<Handle>{[steps](auto&&...) { steps->cancel(); }});
  }
  const auto run = [call, steps](
                       const Handle& h, const caf::strong_actor_ptr& to, caf::message_id id) {
    // A response promise cannot be used here, because only its actor's thread may use it.
    const auto answer = [to, id](reply result) {
      to->enqueue(nullptr, id, caf::make_message(std::move(result)), nullptr);
    };
    const absl::Status thrown = resources::try_callback({"A call of an actor"}, [&] {
      const auto pending = resources::reply_for(std::invoke(call, h), to);
      resources::cancel_at_exit::watch(to, pending);
      pending.then(answer);
      steps->go_on([pending] {
        if (!pending.is_ready()) pending.cancel();
      });
    });
    if (!thrown.ok()) answer(thrown);
  };
  using signature = typename caf::replies_to<resource_call<Handle>>::template with<reply>;
  return self->request(
      caf::actor_cast<caf::typed_actor<signature>>(resource),
      caf::infinite,
      resource_call<Handle>{run});
}

/// A listener for any call of a handle. It sends `to` a `resource_event<T, Tag>` for each `T` that
/// it is called with; for a call without an argument, `T` is `caf::unit_t`.
template <class Tag = void>
[[nodiscard]] auto as_events(const caf::actor_addr& to) {
  return [to]<class T = caf::unit_t>(const T& value = {}) {
    resources::send_if_alive(to, resource_event<T, Tag>{value});
  };
}

/// A handler for `tasks::work`. It sends `to` a `resource_work<assigned_task<T>>` for each task.
[[nodiscard]] inline auto as_work(const caf::actor_addr& to) {
  return [to]<class T>(const T& value) {
    const promise<void> done;
    resources::send_if_alive(to, resource_work<T>{value, done});
    return done.get_future();
  };
}

/// A handler for `bus::consume_async` and `group::join_with_handler`. It sends `to` a
/// `resource_question<T, Tag>` for each message: `T` is `std::string` or `group_message`.
template <class Tag = void>
[[nodiscard]] auto as_questions(const caf::actor_addr& to) {
  return [to]<class T>(const T& value) {
    const promise<std::string> answer;
    resources::send_if_alive(to, resource_question<T, Tag>{value, answer});
    return answer.get_future();
  };
}

/// Converts the CAF error of a request to a status. Certainty: unknown.
[[nodiscard]] inline absl::Status status_of(const caf::error& error) {
  if (error == caf::sec::request_timeout)
    return unknown_outcome(absl::DeadlineExceededError("the request has timed out"));
  return unknown_outcome(absl::AbortedError("the request has failed: " + to_string(error)));
}

}  // namespace atomix
