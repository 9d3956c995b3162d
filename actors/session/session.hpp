// SPDX-License-Identifier: Apache-2.0
/// \file The client side of a session: numbers commands, retries, follows the leader, delivers
/// replies and events in log order. An actor does this, behind the `invoker` of resource handles.
#pragma once

#include "actors/base/world.hpp"

#include "net/address.hpp"
#include "resources/handle/invoker.hpp"

#include <caf/fwd.hpp>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace atomix::actors {

struct session_options {
  std::vector<net::address> servers;  ///< any members; the others are learned from them
  std::string cluster;                ///< empty: any
  /// The session expires if the cluster hears nothing from it for this long. [500 ms, 1 h]
  std::uint64_t timeout_ms = 5000;
  std::uint64_t ping_ms = 150;     ///< pings a silent server this often; sooner while calls wait
  std::uint64_t silence_ms = 550;  ///< tries another server after this much silence; > ping_ms
  std::size_t outstanding_max = 65'536;            ///< unanswered calls; more are refused
  std::size_t outstanding_bytes_max = 32U << 20U;  ///< and their bytes
  std::size_t operation_bytes_max = 4U << 20U;     ///< larger operations are refused
  std::size_t frame_bytes_max = 1U << 20U;         ///< of requests; a larger one is sent alone
  /// After the session has expired, open the next one: handles and listeners go on in it. False:
  /// the end is final.
  bool reopen = true;
  bool ends_if_rejected = false;  ///< if all servers reject the certificate at the first opening
  /// Where users' callbacks run. Null, here and below: on the session's thread.
  std::shared_ptr<callback_queue> callbacks;
  std::shared_ptr<callback_queue> notices;  ///< where users' listeners to losses and states run
};

/// An `invoker` that can be closed. With `reopen` it stands for several sessions: a new one follows
/// each that expires. It closes with its last `shared_ptr`; resource handles hold one too.
class session : public invoker {
 public:
  /// Closes the session in the cluster if it can be reached, then calls `done`. Calls after this
  /// fail. If a process exits without closing, its session expires after the timeout.
  virtual void close(std::function<void()> done) = 0;
  /// None while no session is open.
  [[nodiscard]] virtual session_id id() const = 0;
  [[nodiscard]] virtual session_state state() const = 0;
  /// Why each server that was tried could not be used, one sentence; empty if none failed.
  [[nodiscard]] virtual std::string server_errors() const = 0;
};

/// A session that is closed already: every call fails.
[[nodiscard]] std::shared_ptr<session> ended_session();

/// Starts connecting at once. The result may outlive `system`: then its calls fail.
[[nodiscard]] std::shared_ptr<session> start_session(
    caf::actor_system& system, const world& world, const session_options& options);

}  // namespace atomix::actors
