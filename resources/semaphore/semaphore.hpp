// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::semaphore`: a number of permits, granted in the order of asking.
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
  std::uint64_t held = 0;     ///< permits; more than `permits` for a while after they were reduced
  std::uint64_t waiting = 0;  ///< calls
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

  /// Sets the total. A new semaphore has one. Holders keep what they have. With 0, all calls wait.
  /// Errors: invalid_argument – more than 1,000,000,000.
  [[nodiscard]] future<void> set_permits(std::uint64_t permits) const;

  /// Waits for its turn, and until so many are free. Dropping the future unread gives the call up.
  /// Errors: invalid_argument – 0 permits; failed_precondition – more than the semaphore has;
  ///         cancelled – by the future; aborted – the semaphore was deleted, or the session ended;
  ///         resource_exhausted – 40,000 calls wait.
  [[nodiscard]] future<fenced_grant> acquire(std::uint64_t permits = 1) const;
  /// The same, but waits for at most `patience` of log time; then absent.
  [[nodiscard]] future<std::optional<fenced_grant>> try_acquire(
      std::chrono::milliseconds patience = {}, std::uint64_t permits = 1) const;

  /// How many permits exist and are held, and how many calls wait.
  [[nodiscard]] future<semaphore_state> state(freshness level = {}) const;
  /// Whether the grant with this token is held: true at some moment of the call.
  [[nodiscard]] future<bool> check(index_t token) const;

 private:
  std::shared_ptr<resources::waiting_calls> calls_;
};

}  // namespace atomix
