// SPDX-License-Identifier: Apache-2.0
/// \file Puts back an element that a call has removed and cannot use.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/invoker.hpp"

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>

namespace atomix::resources::queue {

/// For one call. Thread-safe. Requires: owned by a shared pointer.
class element_return : public std::enable_shared_from_this<element_return> {
 public:
  element_return(const std::shared_ptr<invoker>& session, std::string queue)
      : session_(session), queue_(std::move(queue)) {}

  /// Call it before the command that removes an element. An orderly close then waits until the
  /// element is back, or until `settle`. Errors: the session is closing, so do not send it.
  [[nodiscard]] absl::Status begin_removal();
  /// Reports that nothing will go back: there is no element, or the caller has it.
  void settle();

  /// Sets the position to which the element returns. Without it, the element goes to the head, or
  /// to the end if another returned element is there.
  void set_place(std::uint64_t place) { place_ = place; }
  /// Puts the element back; only the first call counts. If the session ends before the command is
  /// sent, it is sent in the next one.
  void start(const std::string& element);
  /// The outcome of `start`.
  [[nodiscard]] future<void> returned() const { return returned_.get_future(); }
  /// Puts back an element that the codec has refused, and waits briefly for the outcome if this
  /// thread may block. Returns the codec's `error` with that outcome.
  [[nodiscard]] absl::Status after_error(const std::string& element, const absl::Status& error);

 private:
  // The first index of a log, which is before all elements.
  static constexpr std::uint64_t unknown_place = 1;

  void send(const std::string& operation);

  const std::weak_ptr<invoker> session_;
  const std::string queue_;
  const promise<void> returned_{nullptr};
  std::atomic<std::uint64_t> place_ = unknown_place;
  std::atomic<bool> has_started_ = false;
  std::mutex mutex_;  // guards what is below
  std::shared_ptr<void> close_delay_;
};

}  // namespace atomix::resources::queue
