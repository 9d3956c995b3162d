// SPDX-License-Identifier: Apache-2.0
/// \file For listeners of the library itself, which must not wait behind the callbacks of users.
#pragma once

#include "resources/handle/invoker.hpp"

#include <functional>
#include <memory>
#include <string>
#include <utility>

namespace atomix::resources {

/// The same session, but its subscriptions call their listeners on the session's thread. They must
/// not block. It lives until its commands have ended: the last one of a subscription may have to be
/// repeated. Requires: owned by a shared pointer.
class without_callback_queue final : public invoker,
                                     public std::enable_shared_from_this<without_callback_queue> {
 public:
  explicit without_callback_queue(std::shared_ptr<invoker> session)
      : session_(std::move(session)) {}

  void command(const resource_name& resource, std::string operation, completion done) override {
    auto end = [alive = shared_from_this(), done = std::move(done)](absl::StatusOr<outcome> reply) {
      done(std::move(reply));
    };
    session_->command(resource, std::move(operation), std::move(end));
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    session_->query(resource, std::move(operation), level, std::move(done));
  }
  listener_id listen(const std::string& resource, event_listener listener) override {
    return session_->listen(resource, std::move(listener));
  }
  listener_id watch_state(state_listener listener) override {
    return session_->watch_state(std::move(listener));
  }
  void forget(listener_id listener) override { session_->forget(listener); }
  void when_there_is_room(std::function<void(const absl::Status&)> then) override {
    session_->when_there_is_room([alive = shared_from_this(), then = std::move(then)](
                                     const absl::Status& room) { then(room); });
  }

 private:
  std::shared_ptr<invoker> session_;
};

}  // namespace atomix::resources
