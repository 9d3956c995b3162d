// SPDX-License-Identifier: Apache-2.0
/// \file Sits between handles and a session, and counts the commands that have no answer yet.
#pragma once

#include "resources/handle/invoker.hpp"

#include <memory>
#include <string>
#include <utility>

namespace atomix::sim {

class counting_invoker final : public invoker {
 public:
  explicit counting_invoker(std::shared_ptr<invoker> session) : session_(std::move(session)) {}

  [[nodiscard]] std::size_t open_commands() const { return *open_; }
  [[nodiscard]] std::uint64_t commands() const { return commands_; }

  void command(const resource_name& resource, std::string operation, completion done) override {
    ++commands_;
    ++*open_;
    auto counted = [open = open_, done = std::move(done)](absl::StatusOr<outcome> reply) {
      --*open;
      done(std::move(reply));
    };
    session_->command(resource, std::move(operation), std::move(counted));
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
    session_->when_there_is_room(std::move(then));
  }
  void call_after(std::chrono::milliseconds delay, const std::function<void()>& then) override {
    session_->call_after(delay, then);
  }
  void finish_before_close(const std::weak_ptr<background_work>& work) override {
    session_->finish_before_close(work);
  }
  [[nodiscard]] std::shared_ptr<direct_port> direct() override { return session_->direct(); }
  [[nodiscard]] std::shared_ptr<callback_queue> callbacks() const override {
    return session_->callbacks();
  }
  [[nodiscard]] std::shared_ptr<callback_queue> notices() const override {
    return session_->notices();
  }
  [[nodiscard]] std::shared_ptr<grant_deadline> deadline() const override {
    return session_->deadline();
  }
  [[nodiscard]] std::shared_ptr<alarm_clock> clock() const override { return session_->clock(); }

 private:
  std::shared_ptr<invoker> session_;
  std::shared_ptr<std::size_t> open_ = std::make_shared<std::size_t>(0);
  std::uint64_t commands_ = 0;
};

}  // namespace atomix::sim
