// SPDX-License-Identifier: Apache-2.0
/// \file A common type for everything that is held with a fencing token, and a scope guard for it.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/listening.hpp"

#include "raft/base/ids.hpp"

#include <functional>
#include <memory>
#include <utility>

namespace atomix {
namespace resources {
class waiting_calls;
struct grant_parts;
struct grant_access;
}  // namespace resources

/// Permits of a `semaphore`, a hold on a `lock` or `shared_lock`, or a leadership.
/// It is held until `release`, or the end of its session: destroying it does not release it, see
/// `grant_guard`. Copies refer to the same grant. Thread-safe.
class fenced_grant {
 public:
  /// For the library. Programs get grants from handles.
  explicit fenced_grant(std::shared_ptr<const resources::grant_parts> parts)
      : parts_(std::move(parts)) {}

  /// The fencing token.
  /// Larger than that of every earlier grant of this name, also after a deletion.
  [[nodiscard]] index_t token() const;
  /// Returns false once the grant is lost or `release` was called: stop the work that it protects.
  /// It compares the session's deadline with the clock, so it is right even while the client is
  /// stalled.
  [[nodiscard]] bool is_held() const;
  /// Calls `listener` if the session expires, which the client notices before the cluster, or the
  /// resource is deleted; at once if that has happened. It never waits for a running callback, and
  /// keeps the session open until the grant ends.
  void on_lost(std::function<void()> listener) const;
  /// Gives the grant back. False if it was lost or released before.
  future<bool> release() const;  // NOLINT(modernize-use-nodiscard): few callers need to wait

 private:
  friend class grant_guard;
  friend struct resources::grant_access;

  std::shared_ptr<const resources::grant_parts> parts_;
};

/// Releases a grant of any type at the end of a scope, and does not wait for the answer. It keeps
/// the grant's session open. If the grant is lost, the client's unfenced writes fail until this is
/// released or destroyed: see `is_fenced_off`. Move-only.
class grant_guard {
 public:
  /// Guards `held`. It is safe to release the grant earlier.
  explicit grant_guard(fenced_grant held);
  /// Takes over the grant.
  grant_guard(grant_guard&& other) noexcept;
  /// Releases the current grant without waiting, then takes over that of `other`.
  grant_guard& operator=(grant_guard&& other) noexcept;
  grant_guard(const grant_guard&) = delete;
  grant_guard& operator=(const grant_guard&) = delete;
  ~grant_guard();

  /// Returns the fencing token, which is larger than that of every earlier grant of this name.
  [[nodiscard]] index_t token() const { return held_.token(); }
  /// Returns false once the grant is lost or released. See `fenced_grant::is_held`.
  [[nodiscard]] bool is_held() const { return held_.is_held(); }
  /// Calls `listener` if the session expires or the resource is deleted. See
  /// `fenced_grant::on_lost`.
  void on_lost(std::function<void()> listener) const { held_.on_lost(std::move(listener)); }
  /// Releases now; false if the grant was lost or released before.
  future<bool> release() const { return held_.release(); }  // NOLINT(modernize-use-nodiscard)
  /// The grant that this object guards.
  [[nodiscard]] const fenced_grant& grant() const { return held_; }
  /// Gives access to the grant.
  const fenced_grant* operator->() const { return &held_; }

 private:
  fenced_grant held_;
  std::shared_ptr<void> session_;
  listening counted_;  // among the guards of the session
};

/// The argument of `under`: a `fenced_grant`, a `grant_guard` or a `lock_hold`.
struct grant_fence {
  // NOLINTBEGIN(*-explicit-constructor): it stands for each of these types
  /// A fence of this grant.
  grant_fence(fenced_grant of) : grant(std::move(of)) {}
  /// A fence of the guard's grant. It does not keep the guard alive.
  template <class Guard>
    requires requires(const Guard& guard) { fenced_grant{guard.grant()}; }
  grant_fence(const Guard& guard) : grant(guard.grant()) {}
  // NOLINTEND(*-explicit-constructor)

  fenced_grant grant;  ///< commands are sent only while it is held
};

/// Whether a command was refused because of a grant: that of its fenced handle is lost or released,
/// or its handle is unfenced, and the client has a `lock_hold` or `grant_guard` that is lost.
[[nodiscard]] bool is_fenced_off(const absl::Status& status);

}  // namespace atomix
