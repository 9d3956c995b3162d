// SPDX-License-Identifier: Apache-2.0
/// \file For listeners of the library itself, which must not wait behind the callbacks of users.
#pragma once

#include "resources/handle/invoker.hpp"

#include <functional>
#include <memory>
#include <string>
#include <utility>

namespace atomix::resources {

/// Wraps a session so that subscriptions call their listeners on the session's thread. They must
/// not block. The wrapper lives until its commands have ended: the last one of a subscription may
/// have to be repeated. It does not own the session, which would then end on its own thread.
/// Requires: owned by a shared pointer.
class without_callback_queue final : public invoker,
                                     public std::enable_shared_from_this<without_callback_queue> {
 public:
  explicit without_callback_queue(const std::shared_ptr<invoker>& session) : session_(session) {}

  void command(const resource_name& resource, std::string operation, completion done) override {
    const auto by = session_.lock();
    if (by == nullptr) return done(closed());
    auto end = [alive = shared_from_this(), done = std::move(done)](absl::StatusOr<outcome> reply) {
      done(std::move(reply));
    };
    by->command(resource, std::move(operation), std::move(end));
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    const auto by = session_.lock();
    if (by == nullptr) return done(closed());
    by->query(resource, std::move(operation), level, std::move(done));
  }
  listener_id listen(const std::string& resource, event_listener listener) override {
    const auto by = session_.lock();
    return by == nullptr ? listener_id{} : by->listen(resource, std::move(listener));
  }
  listener_id watch_state(state_listener listener) override {
    const auto by = session_.lock();
    return by == nullptr ? listener_id{} : by->watch_state(std::move(listener));
  }
  void forget(listener_id listener) override {
    if (const auto by = session_.lock()) by->forget(listener);
  }
  void when_there_is_room(std::function<void(const absl::Status&)> then) override {
    const auto by = session_.lock();
    if (by == nullptr) return then(closed());
    by->when_there_is_room([alive = shared_from_this(),
                            then = std::move(then)](const absl::Status& room) { then(room); });
  }

 private:
  static absl::Status closed() { return absl::FailedPreconditionError("The session is closed."); }

  std::weak_ptr<invoker> session_;
};

}  // namespace atomix::resources
