// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::barrier`: waits until a count is down to zero, or until several calls have met.
#pragma once

#include "resources/handle/handle.hpp"

#include <chrono>
#include <cstdint>
#include <optional>

namespace atomix {
namespace resources {
class waiting_calls;
}  // namespace resources

/// The result of `barrier::state`.
struct barrier_state {
  std::uint64_t count = 0;    ///< the count of the latch
  std::uint64_t waiting = 0;  ///< calls that wait at the latch
  std::uint64_t parties = 0;  ///< the size of the current meeting; 0 if no call has arrived
  std::uint64_t arrived = 0;  ///< calls that wait in the meeting
};

/// A countdown latch and a cyclic barrier (the "meeting"), which are independent of each other.
/// Dropping the unread future of a wait cancels the call. Thread-safe.
class barrier : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "atomix.barrier";

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  barrier(const std::shared_ptr<invoker>& session, const std::string& name);

  /// A copy whose queries ask for `level` unless the call says otherwise.
  [[nodiscard]] barrier with(consistency level) const { return asking(*this, level); }
  /// A copy whose commands are sent only while `grant` is held: see `fenced`.
  [[nodiscard]] barrier under(const grant_fence& grant) const { return fenced(*this, grant); }

  /// Sets the count. The latch is open while its count is 0; a new latch has the count 1.
  [[nodiscard]] future<void> set_count(std::uint64_t count) const;
  /// Sets the count unless it was set or lowered before, even if the latch is open by now. So all
  /// processes may call it. Returns true for the one call that has set it.
  /// Errors: invalid_argument – a member of the cluster is too old for this call;
  ///         failed_precondition – the barrier was created before the upgrade that added this call,
  ///         and has the count 1.
  [[nodiscard]] future<bool> try_set_count(std::uint64_t count) const;
  /// Decrements the count and returns the new value, which never falls below 0.
  [[nodiscard]] future<std::uint64_t> count_down() const;
  /// Waits until the latch opens, however briefly.
  /// Errors: cancelled – by the future; aborted – the barrier was deleted, or the session ended;
  ///         resource_exhausted – 40,000 calls wait.
  [[nodiscard]] future<void> wait() const;
  /// Like `wait`, for at most `timeout`. Returns false on timeout.
  /// Errors: deadline_exceeded – the cluster has not answered 2 s after the timeout.
  [[nodiscard]] future<bool> try_wait(std::chrono::milliseconds timeout) const;

  /// Waits until `parties` calls wait here, this one included; then the next meeting begins. A call
  /// that gives up, or whose session ends, no longer counts. All calls of a meeting return the same
  /// number, which is higher for each later meeting.
  /// Errors: invalid_argument – `parties` is outside [1, 40,000]; failed_precondition – the others
  ///         wait for another number; and those of `wait`.
  [[nodiscard]] future<index_t> meet(std::uint64_t parties) const;
  /// Like `meet`, for at most `timeout`. Returns nothing on timeout.
  /// Errors: deadline_exceeded – the cluster has not answered 2 s after the timeout. The
  ///         meeting may still count this call.
  [[nodiscard]] future<std::optional<index_t>> try_meet(
      std::uint64_t parties, std::chrono::milliseconds timeout) const;

  /// A copy that asks the cluster to remove the barrier whenever no call waits. Once its count was
  /// set or lowered, it stays until `destroy`: an open latch must not close again.
  [[nodiscard]] barrier temporary() const { return made_temporary(*this); }
  /// Removes the barrier if no call waits and its count was never set or lowered. False if it
  /// stays.
  [[nodiscard]] future<bool> prune() const;

  /// Reads the counts of the latch and of the meeting, and waits for neither.
  [[nodiscard]] future<barrier_state> state(freshness level = {}) const;

 private:
  std::shared_ptr<resources::waiting_calls> calls_;
};

}  // namespace atomix
