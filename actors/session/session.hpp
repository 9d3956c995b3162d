// SPDX-License-Identifier: Apache-2.0
/// \file The client side of a session: numbers commands, retries, follows the leader, delivers
/// replies and events in log order. An actor does this, behind the `invoker` of resource handles.
#pragma once

#include "actors/base/cluster_view.hpp"
#include "actors/base/world.hpp"
#include "actors/session/session_options.hpp"

#include "resources/handle/invoker.hpp"

#include <caf/fwd.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <string>

namespace atomix::actors {

/// An `invoker` that can be closed. With `reopen` it stands for several sessions: a new one follows
/// each that expires. It closes with its last `shared_ptr`; resource handles hold one too.
class session : public invoker {
 public:
  /// Closes the session in the cluster if it can be reached, then calls `done`. Calls after this
  /// fail. If a process exits without closing, its session expires after the timeout.
  virtual void close(std::function<void()> done) = 0;
  /// Stops the work that was passed to `finish_before_close`. Blocks for at most `grace`, then
  /// returns unfinished tasks to the cluster. If a leader still works then, `close` leaves the
  /// session to expire.
  virtual void finish_work(std::chrono::milliseconds grace) = 0;
  /// Gives the present session up, as after an outage. For tests.
  virtual void expire() = 0;
  /// Returns a view of this session whose calls to stores have the rights of `principal`. It does
  /// not keep the session open.
  /// Requires: `calls_for_others`, the certificate of a member, and no `own_replica`.
  [[nodiscard]] virtual std::shared_ptr<invoker> on_behalf_of(
      const std::string& principal) const = 0;
  [[nodiscard]] virtual cluster_view cluster() const = 0;
  /// The current session's id; none while no session is open.
  [[nodiscard]] virtual session_id id() const = 0;
  [[nodiscard]] virtual session_state state() const = 0;
  /// Returns a message that says why each tried server could not be used; empty if none failed.
  [[nodiscard]] virtual std::string server_errors() const = 0;
  /// See `client::last_refusal`.
  [[nodiscard]] virtual absl::Status last_refusal() const = 0;
  /// The time that an answer of a server may take, by the measured round trips; 0: none has come.
  [[nodiscard]] virtual std::chrono::milliseconds answer_timeout() const { return {}; }
  /// The last session of this client that an administrator has closed.
  [[nodiscard]] virtual closed_session last_closed() const { return {}; }
};

/// A session that is closed already: every call fails.
[[nodiscard]] std::shared_ptr<session> ended_session();

/// A session for a forked child: every call fails, and says why.
[[nodiscard]] std::shared_ptr<session> inherited_session();

/// Starts connecting at once. The result may outlive `system`: then its calls fail.
[[nodiscard]] std::shared_ptr<session> start_session(
    caf::actor_system& system, const world& world, const session_options& options);

}  // namespace atomix::actors
