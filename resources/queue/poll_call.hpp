// SPDX-License-Identifier: Apache-2.0
/// \file One `poll`. The element that it removes reaches the caller, or goes back to the queue.
#pragma once

#include "resources/handle/future.hpp"
#include "resources/queue/element_return.hpp"

#include <memory>
#include <mutex>
#include <optional>
#include <string>

namespace atomix::resources::queue {

/// Thread-safe, because users cancel it on their own threads. Requires: owned by a shared pointer.
class poll_call : public std::enable_shared_from_this<poll_call> {
 public:
  using element = std::optional<std::string>;

  poll_call(std::shared_ptr<callback_queue> callbacks, std::shared_ptr<element_return> back)
      : result_(std::move(callbacks)), back_(std::move(back)) {}

  /// Returns the future for the caller. Call it once.
  [[nodiscard]] future<element> result();
  /// Call it before the command is sent. Returns false if the call has ended instead.
  [[nodiscard]] bool begin();
  void on_reply(const absl::StatusOr<element>& reply);

 private:
  void cancel();
  void abandon();

  const promise<element> result_;
  const std::shared_ptr<element_return> back_;
  std::mutex mutex_;  // guards what is below
  bool has_reply_ = false;
  bool is_cancelled_ = false;
  bool is_abandoned_ = false;
  element unread_;
};

}  // namespace atomix::resources::queue
