// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::semaphore`: a number of permits, granted in request order.
#pragma once

#include "resources/handle/fenced_grant.hpp"
#include "resources/handle/handle.hpp"

#include <chrono>
#include <cstdint>
#include <optional>

namespace atomix {

/// The result of `semaphore::state`.
struct semaphore_state {
  std::uint64_t permits = 0;  ///< the total, free or held
  std::uint64_t held = 0;  ///< permits in use; may exceed `permits` for a while after a reduction
  std::uint64_t waiting = 0;  ///< calls that wait for permits
};

/// A fair counting semaphore.
/// Permits belong to a session, and are free again when that ends. A session may hold and wait for
/// several grants. Thread-safe.
class semaphore : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "atomix.semaphore";

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  semaphore(const std::shared_ptr<invoker>& session, const std::string& name);

  /// A copy whose queries ask for `level` unless the call says otherwise.
  [[nodiscard]] semaphore with(consistency level) const { return asking(*this, level); }
  /// A copy whose commands are sent only while `grant` is held: see `fenced`.
  [[nodiscard]] semaphore under(const grant_fence& grant) const { return fenced(*this, grant); }

  /// Sets the total. A new semaphore has one. Holders keep what they have. With 0, all calls wait.
  /// Errors: invalid_argument – more than 1,000,000,000.
  [[nodiscard]] future<void> set_permits(std::uint64_t permits) const;

  /// Waits for its turn, and until `permits` permits are free. Dropping the future unread cancels
  /// the call.
  /// Errors: invalid_argument – 0 permits; failed_precondition – more than the semaphore has;
  ///         cancelled – by the future; aborted – the semaphore was deleted, or the session ended;
  ///         resource_exhausted – 40,000 calls wait.
  [[nodiscard]] future<fenced_grant> acquire(std::uint64_t permits = 1) const;
  /// Like `acquire`, but returns nothing after `timeout`.
  /// Errors: deadline_exceeded – the cluster has not answered 2 s after the timeout. Late
  ///         permits are then released.
  [[nodiscard]] future<std::optional<fenced_grant>> try_acquire(
      std::chrono::milliseconds timeout = {}, std::uint64_t permits = 1) const;

  /// A copy that asks the cluster to remove the semaphore whenever no call holds or waits. After
  /// `set_permits` it stays until `destroy`, so that it never falls back to one permit.
  [[nodiscard]] semaphore temporary() const { return made_temporary(*this); }
  /// `temporary` with `total` permits: each request carries the total, so `set_permits` is not
  /// needed.
  /// Errors of its requests: failed_precondition – the semaphore is in use with another total, or
  ///         another was set; invalid_argument – `total` is outside [1, 1,000,000,000], or a member
  ///         of the cluster is too old for this call.
  [[nodiscard]] semaphore temporary(std::uint64_t total) const;
  /// Removes the semaphore if no call holds or waits, and no total was set. False if it stays.
  [[nodiscard]] future<bool> prune() const;
  /// Blocks until the permits are granted, and holds them until the result is destroyed.
  /// Errors: as `acquire`; deadline_exceeded – `timeout` of real time has passed.
  [[nodiscard]] absl::StatusOr<grant_guard> hold(
      std::chrono::milliseconds timeout = std::chrono::milliseconds::max(),
      std::uint64_t permits = 1) const;

  /// How many permits exist and are held, and how many calls wait.
  [[nodiscard]] future<semaphore_state> state(freshness level = {}) const;
  /// Whether the grant with this token was held at some moment during the call.
  [[nodiscard]] future<bool> check(index_t token) const;

 private:
  template <class Grant>
  [[nodiscard]] future<Grant> ask(
      std::uint64_t permits, std::optional<std::chrono::milliseconds> timeout) const;

  std::shared_ptr<resources::waiting_calls> calls_;
  std::optional<std::uint64_t> total_;  // from `temporary`
};

}  // namespace atomix
