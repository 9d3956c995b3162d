// SPDX-License-Identifier: Apache-2.0
/// \file Sits between handles and a session, and counts the commands that have no answer yet.
#pragma once

#include "resources/handle/alarm_clock.hpp"
#include "resources/handle/forwarding_invoker.hpp"

#include <functional>
#include <memory>
#include <string>
#include <utility>

namespace atomix::sim {

class counting_invoker final : public resources::forwarding_invoker {
 public:
  /// `on_confirmed` is told when each command that succeeds was sent, by the client's clock.
  explicit counting_invoker(
      std::shared_ptr<invoker> session, std::function<void(std::uint64_t)> on_confirmed = {})
      : forwarding_invoker(std::move(session)), on_confirmed_(std::move(on_confirmed)) {}

  [[nodiscard]] std::size_t open_commands() const { return *open_; }
  [[nodiscard]] std::uint64_t commands() const { return commands_; }
  [[nodiscard]] std::uint64_t answered_commands() const { return commands_ - *open_; }

  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    ++commands_;
    ++*open_;
    const std::uint64_t sent_ms = on_confirmed_ ? clock()->now_ms() : 0;
    auto counted = [open = open_, tell = on_confirmed_, sent_ms, done = std::move(done)](
                       absl::StatusOr<outcome> reply) {
      --*open;
      if (tell && reply.ok()) tell(sent_ms);
      done(std::move(reply));
    };
    inner()->withdrawable_command(resource, std::move(operation), std::move(counted), how);
  }

 private:
  std::function<void(std::uint64_t)> on_confirmed_;
  std::shared_ptr<std::size_t> open_ = std::make_shared<std::size_t>(0);
  std::uint64_t commands_ = 0;
};

}  // namespace atomix::sim
