// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::shared_lock`: many readers, or one writer.
#pragma once

#include "resources/handle/fenced_grant.hpp"
#include "resources/handle/handle.hpp"

#include <chrono>
#include <cstdint>
#include <optional>

namespace atomix {

/// The result of `shared_lock::state`.
struct shared_lock_state {
  std::uint64_t readers = 0;  ///< shared grants that are held
  bool has_writer = false;    ///< if true, there are no readers
  std::uint64_t waiting = 0;  ///< waiting calls, of both readers and writers
};

/// A fair lock for many readers or one writer.
/// It is granted in request order, so a waiting writer holds back later readers. Each call is a
/// reader or writer of its own, also within one session: a holder that asks again may wait for
/// itself. A grant ends with its session. Thread-safe.
class shared_lock : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "atomix.shared_lock";

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  shared_lock(const std::shared_ptr<invoker>& session, const std::string& name);

  /// A copy whose queries ask for `level` unless the call says otherwise.
  [[nodiscard]] shared_lock with(consistency level) const { return asking(*this, level); }
  /// A copy whose commands are sent only while `grant` is held: see `fenced`.
  [[nodiscard]] shared_lock under(const grant_fence& grant) const { return fenced(*this, grant); }

  /// Waits for the lock as the writer. Dropping the future unread cancels the call.
  /// Errors: cancelled – by the future; aborted – the lock was deleted, or the session ended;
  ///         resource_exhausted – 40,000 calls wait.
  [[nodiscard]] future<fenced_grant> acquire() const;
  /// Like `acquire`, but as a reader.
  [[nodiscard]] future<fenced_grant> acquire_shared() const;
  /// Like `acquire`, but returns nothing after `timeout`.
  /// Errors: deadline_exceeded – the cluster has not answered 2 s after the timeout. A late
  ///         grant is then released.
  [[nodiscard]] future<std::optional<fenced_grant>> try_acquire(
      std::chrono::milliseconds timeout = {}) const;
  /// Like `try_acquire`, but as a reader.
  [[nodiscard]] future<std::optional<fenced_grant>> try_acquire_shared(
      std::chrono::milliseconds timeout = {}) const;
  /// Blocks until the write lock is granted, and holds it until the result is destroyed.
  /// Errors: as `acquire`; deadline_exceeded – `timeout` of real time has passed.
  [[nodiscard]] absl::StatusOr<grant_guard> hold(
      std::chrono::milliseconds timeout = std::chrono::milliseconds::max()) const;
  /// Like `hold`, but as a reader.
  [[nodiscard]] absl::StatusOr<grant_guard> hold_shared(
      std::chrono::milliseconds timeout = std::chrono::milliseconds::max()) const;

  /// A copy that asks the cluster to remove the lock whenever it is free.
  [[nodiscard]] shared_lock temporary() const { return made_temporary(*this); }
  /// Removes the lock if it is free. False if it stays.
  [[nodiscard]] future<bool> prune() const;

  /// How the lock is held, and how many calls wait. To validate a token, use `check`.
  [[nodiscard]] future<shared_lock_state> state(freshness level = {}) const;
  /// Whether the grant with this token was held at some moment during the call.
  [[nodiscard]] future<bool> check(index_t token) const;

 private:
  std::shared_ptr<resources::waiting_calls> calls_;
};

}  // namespace atomix
