// SPDX-License-Identifier: Apache-2.0
/// \file The base of wrappers of a session. It passes every call on, so a wrapper overrides only
/// what it changes, and gets functions that `invoker` gains later.
#pragma once

#include "resources/handle/invoker.hpp"

#include <memory>
#include <string>
#include <utility>

namespace atomix::resources {

class forwarding_invoker : public invoker {
 public:
  explicit forwarding_invoker(std::shared_ptr<invoker> inner) : inner_(std::move(inner)) {}

  /// All commands pass through `withdrawable_command`: override that.
  void command(const resource_name& resource, std::string operation, completion done) final {
    withdrawable_command(resource, std::move(operation), std::move(done), {});
  }
  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    inner_->withdrawable_command(resource, std::move(operation), std::move(done), how);
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    inner_->query(resource, std::move(operation), level, std::move(done));
  }
  listener_id listen(const std::string& resource, event_listener listener) override {
    return inner_->listen(resource, std::move(listener));
  }
  listener_id watch_state(state_listener listener) override {
    return inner_->watch_state(std::move(listener));
  }
  void forget(listener_id listener) override { inner_->forget(listener); }
  void when_there_is_room(std::function<void(const absl::Status&)> then) override {
    inner_->when_there_is_room(std::move(then));
  }
  void call_after(std::chrono::milliseconds delay, const std::function<void()>& then) override {
    inner_->call_after(delay, then);
  }
  [[nodiscard]] std::shared_ptr<direct_port> direct() override { return inner_->direct(); }
  [[nodiscard]] std::shared_ptr<callback_queue> callbacks() const override {
    return inner_->callbacks();
  }
  [[nodiscard]] std::shared_ptr<callback_queue> notices() const override {
    return inner_->notices();
  }
  [[nodiscard]] std::shared_ptr<callback_queue> new_thread() const override {
    return inner_->new_thread();
  }
  [[nodiscard]] std::optional<std::chrono::system_clock::time_point> time_of_day() const override {
    return inner_->time_of_day();
  }
  void finish_before_close(const std::weak_ptr<background_work>& work) override {
    inner_->finish_before_close(work);
  }
  [[nodiscard]] absl::StatusOr<std::shared_ptr<void>> delay_close() override {
    return inner_->delay_close();
  }
  [[nodiscard]] std::shared_ptr<grant_deadline> deadline() const override {
    return inner_->deadline();
  }
  [[nodiscard]] std::shared_ptr<alarm_clock> clock() const override { return inner_->clock(); }

 protected:
  [[nodiscard]] const std::shared_ptr<invoker>& inner() const { return inner_; }

 private:
  std::shared_ptr<invoker> inner_;
};

}  // namespace atomix::resources
