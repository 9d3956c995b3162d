// SPDX-License-Identifier: Apache-2.0
/// \file A listener for a resource's events that stays registered until it is destroyed.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/invoker.hpp"

#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace atomix {

/// The commands by which a machine starts and stops sending events to a listener of a session,
/// encoded.
struct listen_operations {
  std::function<std::string(listener_id)> listen;    ///< makes the command that starts the events
  std::function<std::string(listener_id)> unlisten;  ///< makes the command that stops them
  /// Whether an event says that the machine has dropped this listener; then it is registered again.
  /// Null: no event does.
  std::function<bool(listener_id, std::string_view event)> is_dismissal = nullptr;
  bool needs_write = false;  ///< else read access is enough
};

/// Keeps a listener registered with a resource.
/// It ends on destruction or with `cancel`. If the session expires and the client opens the next
/// one, it listens again there: events in between are lost, and `on_missed` is called. Deleting the
/// resource ends it too, and `on_deleted` is called. So does the loss of access, or a
/// refusal that another try would not change, with `on_denied`.
///
/// May be destroyed on any thread. A listener call that is already running may still finish.
class subscription {
 public:
  subscription() = default;
  /// Calls `listener` with the encoded events of `resource` from now on.
  subscription(
      std::shared_ptr<invoker> session,
      resource_name resource,
      listen_operations operations,
      event_listener listener);
  /// Takes over the listener, and leaves `other` empty.
  subscription(subscription&& other) noexcept = default;
  /// Cancels the current listener, then takes over that of `other`.
  subscription& operator=(subscription&& other) noexcept;
  subscription(const subscription&) = delete;
  subscription& operator=(const subscription&) = delete;
  ~subscription() { cancel(); }

  /// Ends the subscription, and does not wait for the cluster. Further calls do nothing.
  void cancel();
  /// False once it is cancelled, its resource is deleted, it is refused, or its client is closed.
  [[nodiscard]] bool is_active() const;
  /// Ready when the listener is registered: it gets every later change. Requires: not cancelled.
  /// Errors: aborted, unavailable – the session expired, or the cluster is out of reach. It is then
  ///         registered in the next session, and `on_missed` is called.
  ///         resource_exhausted – the cluster lacks space. It is registered once there is room, and
  ///         `on_missed` is called.
  ///         Any other error ends the subscription: see `on_denied`.
  [[nodiscard]] future<void> ready() const;
  /// Calls `listener` when events may have been missed: the session expired and a new session
  /// replaced it, or the registration was delayed. The subscription is already active again, so
  /// read the state now to catch up. A later listener replaces an earlier one. If the gap has
  /// already happened, `listener` is called at once.
  /// Requires: not cancelled.
  void on_missed(std::function<void()> listener) const;
  /// Calls `listener` when the resource is deleted, after its last events. To go on, subscribe
  /// again. Otherwise as `on_missed`.
  void on_deleted(std::function<void()> listener) const;
  /// Calls `listener` with the error when an access rule ends the subscription, or when the cluster
  /// refuses it, as for a name of another type. Otherwise as `on_deleted`.
  void on_denied(std::function<void(const absl::Status&)> listener) const;

 private:
  struct body;
  std::shared_ptr<body> body_;
};

}  // namespace atomix
