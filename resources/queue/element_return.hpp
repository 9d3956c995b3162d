// SPDX-License-Identifier: Apache-2.0
/// \file Puts an element back that a call has removed and cannot use.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/handle/invoker.hpp"

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

namespace atomix::resources::queue {

/// For one call. Thread-safe. Requires: owned by a shared pointer.
class element_return : public std::enable_shared_from_this<element_return> {
 public:
  element_return(const std::shared_ptr<invoker>& session, std::string queue)
      : session_(session), queue_(std::move(queue)) {}

  /// Without this the element goes to the head, or to the end if another such element is there.
  void set_place(std::uint64_t place) { place_ = place; }
  /// Only the first call counts. It goes on in the next session if this one ends before it is sent.
  void start(const std::string& element);
  /// Starts, and waits for the outcome for a moment if this thread may. Returns the codec's `error`
  /// with that outcome.
  [[nodiscard]] absl::Status after_error(const std::string& element, const absl::Status& error);

 private:
  void send(const std::string& operation);

  const std::weak_ptr<invoker> session_;
  const std::string queue_;
  const promise<void> returned_{nullptr};
  std::atomic<std::uint64_t> place_ = 1;  // of the first entry of a log, so before all elements
  std::atomic<bool> has_started_ = false;
};

}  // namespace atomix::resources::queue
