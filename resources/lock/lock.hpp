// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::lock`: one holder in the whole cluster, fair, with fencing tokens.
#pragma once

#include "resources/handle/fenced_grant.hpp"
#include "resources/handle/handle.hpp"
#include "resources/handle/listening.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace atomix {

/// The lock was granted.
struct lock_grant {
  /// The fencing token: larger than that of every earlier grant of this name, even if the lock was
  /// deleted meanwhile. Pass it to the system that the lock protects, which should refuse smaller
  /// tokens: then a holder that lost the lock without noticing does no harm.
  index_t token;

  friend bool operator==(const lock_grant&, const lock_grant&) = default;
};

/// The result of `lock::state`.
struct lock_state {
  session_id holder;          ///< none if the lock is free
  index_t token;              ///< the holder's fencing token
  std::uint64_t waiting = 0;  ///< sessions in the queue, without the holder
};

class lock_hold;

/// A fair lock with fencing tokens.
/// It is granted in request order, held by a session, and released when that session ends. Not
/// reentrant: a session that holds the lock or waits for it, with this handle or another of the
/// same client, is refused with failed_precondition when it asks again. For two contenders in
/// one process, use `client::create`.
///
/// Copies share their state. Thread-safe. Destroying the handle does not end a wait.
class lock : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "lock";

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  lock(const std::shared_ptr<invoker>& session, const std::string& name);

  /// Asks for the lock. The future is ready when it is granted. Dropping the future unread
  /// withdraws the wait, and releases a grant that has come.
  /// Errors: failed_precondition – the session holds the lock or waits already; cancelled –
  ///         `cancel`, of the lock or of the future, ended the wait; aborted – the lock was deleted
  ///         meanwhile.
  /// Certainty: unknown if the session ended meanwhile; but then it does not hold the lock.
  [[nodiscard]] future<lock_grant> acquire() const;
  /// Takes the lock if it is free. Absent if another session holds it.
  [[nodiscard]] future<std::optional<lock_grant>> try_acquire() const;
  /// Waits for the lock for `timeout`, and returns nothing on timeout.
  /// Errors: as `acquire`; invalid_argument – `timeout` is negative; deadline_exceeded – the
  ///         cluster has not answered 2 s after the timeout. A late grant is then released.
  [[nodiscard]] future<std::optional<lock_grant>> try_acquire(
      std::chrono::milliseconds timeout) const;
  /// Blocks until the lock is granted, and holds it until the result is destroyed.
  /// Errors: as `acquire`.
  [[nodiscard]] absl::StatusOr<lock_hold> hold() const;
  /// Like `hold()`, but gives up after `timeout` of real time, also during an outage. A late
  /// grant is released. With 0, it takes the lock only if it is free.
  /// Errors: as `try_acquire`; deadline_exceeded – the time has passed.
  [[nodiscard]] absl::StatusOr<lock_hold> hold(std::chrono::milliseconds timeout) const;

  /// Converts a result of `acquire` to the `fenced_grant` that all types share:
  /// `grant_guard guard{lock.grant_of(granted)}`. The result counts as lost if the lock is no
  /// longer held.
  [[nodiscard]] fenced_grant grant_of(lock_grant granted) const;

  /// Ends this session's wait. Returns false if it is not waiting; it may already hold the lock.
  [[nodiscard]] future<bool> cancel() const;

  /// Releases the lock. Returns false, and changes nothing, if this session does not hold it.
  [[nodiscard]] future<bool> release() const;
  /// Releases the lock only if it was granted with this token. Returns false otherwise.
  [[nodiscard]] future<bool> release(lock_grant grant) const;

  /// A copy whose queries ask for `level` unless the call says otherwise. It shares its grants
  /// with this one. (`check` is always atomic.)
  [[nodiscard]] lock with(consistency level) const { return asking(*this, level); }
  /// A copy whose commands are sent only while `grant` is held: see `fenced`.
  [[nodiscard]] lock under(const grant_fence& grant) const { return fenced(*this, grant); }

  /// A copy that asks the cluster to remove the lock whenever it is free: for
  /// names that are used once. This lasts until the removal, whoever else uses the lock.
  [[nodiscard]] lock temporary() const { return made_temporary(*this); }
  /// Removes the lock if it is free. False if it stays.
  [[nodiscard]] future<bool> prune() const;

  /// The holder, and the length of the queue. To validate a token, use `check`.
  [[nodiscard]] future<lock_state> state(freshness level = {}) const;
  /// Whether `token` was the current holder's at some moment during the call.
  [[nodiscard]] future<bool> check(index_t token) const;

  /// Calls `listener` if the session expires while it holds the lock by this handle or a copy: the
  /// client notices this before the cluster, so there is no other holder yet. It is also called if
  /// the lock is deleted: then another session may already hold a new lock of the same name. If the
  /// last grant was lost while there was no listener, `listener` is called at once, on this thread.
  /// The handle may be dropped.
  ///
  /// The listener never waits for a running callback, such as a continuation of `acquire`: so it
  /// may report a lost grant before that continuation has begun. `lock_hold` takes care of this.
  [[nodiscard]] listening on_lost(const std::function<void(lock_grant)>& listener) const;

 private:
  friend class lock_hold;
  struct requests;
  void hold_within(std::chrono::milliseconds) const = delete;  // call hold(timeout) instead
  /// The handle of this session that holds `granted`, or else this one.
  [[nodiscard]] lock holder_of(lock_grant granted) const;
  /// Returns false once the grant is lost or released, even before `on_lost` reports it.
  [[nodiscard]] bool is_held(lock_grant grant) const;
  /// Requests the lock. Without `timeout` it waits forever.
  [[nodiscard]] future<std::optional<lock_grant>> ask(
      std::optional<std::chrono::milliseconds> timeout) const;
  [[nodiscard]] future<bool> release_token(std::optional<index_t> token) const;
  /// Releases `grant`. If too many calls are under way, it waits instead of failing, because a hold
  /// does not repeat its release.
  [[nodiscard]] future<bool> release_with_retry(lock_grant grant) const;

  std::shared_ptr<requests> requests_;
};

/// Holds a lock, and releases it on destruction. If the lock is lost, the client's unfenced writes
/// fail until this is released or destroyed: see `is_fenced_off`. Move-only. Thread-safe.
class lock_hold {
 public:
  /// Takes over what `acquire` has granted.
  lock_hold(const lock& held, lock_grant grant);
  /// Takes over the grant. `other` then holds nothing.
  lock_hold(lock_hold&& other) noexcept;
  /// Releases the current grant without waiting, then takes over that of `other`.
  lock_hold& operator=(lock_hold&& other) noexcept;
  lock_hold(const lock_hold&) = delete;
  lock_hold& operator=(const lock_hold&) = delete;
  /// Releases the lock, without waiting for the answer.
  ~lock_hold();

  /// The fencing token, see `lock_grant`.
  [[nodiscard]] index_t token() const;
  /// Returns false once the lock is lost or released: stop the work that it protects. See
  /// `fenced_grant::is_held`.
  [[nodiscard]] bool is_held() const;
  /// Calls `listener` if the lock is lost (see `lock::on_lost`), at once if it is lost already. A
  /// later listener replaces an earlier one.
  void on_lost(std::function<void()> listener);
  /// The grant that this object guards. It counts as lost after `release`.
  [[nodiscard]] fenced_grant grant() const;
  /// Releases now; false if the lock was lost or released before.
  future<bool> release();
  /// Converts to the `grant_guard` that all types share. The `on_lost` listener is removed.
  operator grant_guard() &&;  // NOLINT(*-explicit-constructor): a hold is a kind of guard

 private:
  struct body;
  std::unique_ptr<body> body_;  // null: released, or moved from
};

}  // namespace atomix
