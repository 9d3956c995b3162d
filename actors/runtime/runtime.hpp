// SPDX-License-Identifier: Apache-2.0
/// \file The real world for one client or replica: a thread with a reactor, TCP, threads for
/// callbacks of users, and, for a replica, the disk with its helper threads.
#pragma once

#include "actors/base/own_replica.hpp"
#include "actors/base/world.hpp"
#include "actors/runtime/callback_strand.hpp"
#include "actors/runtime/notice_queue.hpp"

#include "net/tls/tls_credentials.hpp"

#include <caf/fwd.hpp>

#include <functional>
#include <future>
#include <memory>
#include <system_error>

namespace atomix_asio {  // the name of our copy of Asio
class io_context;
}  // namespace atomix_asio

namespace atomix::actors {

/// Where callbacks of one client or replica run: on threads of the runtime, which start when
/// they are needed.
struct user_queues {
  std::shared_ptr<callback_strand> callbacks;
  /// For notices that must arrive even while a callback runs: losses, and states of sessions.
  std::shared_ptr<notice_queue> notices;
  std::function<std::shared_ptr<callback_queue>()> new_thread;  ///< see `invoker`

  /// See `callback_strand::finish`.
  void finish() const {
    callbacks->finish();
    notices->finish();
  }
};

/// A seed from the operating system. A replica logs its seed, so that its random choices can be
/// reproduced.
[[nodiscard]] std::uint64_t seed_of_process();

class runtime {
 public:
  /// Starts the thread. `log` is called on that thread. A client has no `files`.
  /// Throws std::system_error for lack of threads or descriptors: see `with_runtime`.
  explicit runtime(
      std::shared_ptr<net::tls_credentials> tls = nullptr,
      std::shared_ptr<raft::file_system> files = nullptr,
      log_sink log = {});
  runtime(const runtime&) = delete;
  runtime& operator=(const runtime&) = delete;
  /// Stops the thread; actors that are left are ended without running. Then callbacks that wait are
  /// run. Must not be called from one of its threads.
  ~runtime();

  /// Runs `task` on the actors' thread and waits for it.
  void call(const std::function<void(caf::actor_system&, const world&)>& task);
  /// Runs `task` on the actors' thread, and does not wait.
  void post(std::function<void()> task);
  /// Whether the caller runs on the actors' thread. In a client that may be the callback thread,
  /// but never during a callback: see `shared_loop`.
  [[nodiscard]] bool is_here() const;
  /// Whether the caller runs on any of its threads, as callbacks do, or on another event loop: then
  /// it cannot wait for the end of this runtime.
  [[nodiscard]] bool is_within() const;
  /// Runs `work` on a thread of its own, for callers that cannot wait. It may own this runtime.
  void run_detached(std::function<void()> work) const;
  [[nodiscard]] std::shared_ptr<actor_lock> turn_lock() const;
  /// For further sockets and timers on the actors' thread.
  [[nodiscard]] atomix_asio::io_context& loop() const;
  /// Makes the queues of one user of this runtime. `executor` replaces the thread of callbacks.
  [[nodiscard]] user_queues queues(callback_strand::executor executor = nullptr) const;
  /// Passes exceptions of sockets, timers and disk work to `listener`, on the actors' thread, which
  /// keeps running. Without a listener they end the process.
  /// Requires: called on that thread, and the runtime has `files`.
  void on_exception(std::function<void(const std::exception_ptr&)> listener);
  /// Keeps `thing`, which holds handles of actors, alive. It is destroyed after the network and
  /// before the actors.
  void keep(std::shared_ptr<void> thing);

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

/// The error for a process that lacks threads or descriptors at the moment.
[[nodiscard]] absl::Status status_of_shortage(const std::system_error& error);

/// Errors: failed_precondition – the process has a later CAF too, whose symbols replace ours.
[[nodiscard]] absl::Status check_caf_version();

/// Runs `work`, which creates a runtime, and returns its result, or the error of one of the two
/// functions above.
template <class Work>
[[nodiscard]] auto with_runtime(const Work& work) -> decltype(work()) {
  if (absl::Status usable = check_caf_version(); !usable.ok()) return usable;
  try {
    return work();
  } catch (const std::system_error& error) {
    return status_of_shortage(error);
  }
}

}  // namespace atomix::actors
