// SPDX-License-Identifier: Apache-2.0
/// \file The real world for one client or replica: a thread with a reactor, TCP, threads for
/// callbacks of users, and, for a replica, the disk with its helper threads.
#pragma once

#include "actors/base/own_replica.hpp"
#include "actors/base/world.hpp"
#include "actors/runtime/callback_strand.hpp"

#include "net/tls_credentials.hpp"

#include <caf/fwd.hpp>

#include <functional>
#include <future>
#include <memory>

namespace asio {
class io_context;
}  // namespace asio

namespace atomix::actors {

/// Where callbacks of one client or replica run: on two threads of the runtime, which start when
/// they are needed.
struct user_queues {
  std::shared_ptr<callback_strand> callbacks;
  /// For what must be heard even while a callback works: losses, and states of sessions.
  std::shared_ptr<callback_strand> notices;

  /// See `callback_strand::finish`.
  void finish() const {
    callbacks->finish();
    notices->finish();
  }
};

class runtime {
 public:
  /// Starts the thread. `log` gets sentences from that thread. A client has no `files`.
  explicit runtime(
      std::shared_ptr<net::tls_credentials> tls = nullptr,
      std::shared_ptr<raft::file_system> files = nullptr,
      log_sink log = {});
  runtime(const runtime&) = delete;
  runtime& operator=(const runtime&) = delete;
  /// Stops the thread; actors that are left are ended without running. Then callbacks that wait are
  /// run. Not from one of its threads.
  ~runtime();

  /// Runs `task` on the actors' thread and waits for it.
  void call(const std::function<void(caf::actor_system&, const world&)>& task);
  /// The same without waiting.
  void post(std::function<void()> task);
  /// Whether the caller runs on the actors' thread. In a client that may be the callback thread,
  /// but never during a callback: see `shared_loop`.
  [[nodiscard]] bool is_here() const;
  /// Whether the caller runs on any of its threads: callbacks do.
  [[nodiscard]] bool is_within() const;
  [[nodiscard]] std::shared_ptr<actor_lock> turn_lock() const;
  /// For further sockets and timers on the actors' thread.
  [[nodiscard]] asio::io_context& loop() const;
  /// Makes the queues of one user of this runtime.
  [[nodiscard]] user_queues queues() const;
  /// `listener` hears of exceptions of sockets, timers and disk work, on the actors' thread, which
  /// goes on. Without one they end the process. Only on that thread, and only with `files`.
  void on_exception(std::function<void(const std::exception_ptr&)> listener);
  /// Keeps `thing`, which holds handles of actors, until the network is gone and the actors are
  /// not.
  void keep(std::shared_ptr<void> thing);

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace atomix::actors
