// SPDX-License-Identifier: Apache-2.0
/// \file What `migrate` sees. Its timers and events are held back, because it may still throw.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/machine.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::resources {

class migration_context final : public commit_context {
 public:
  migration_context(commit_context& entry, type_version in_force)
      : entry_(&entry), in_force_(in_force) {}

  /// Releases the held timers and events. Call it when the migration has succeeded.
  void commit() const {
    for (const auto& effect : held_)
      effect();
  }

  [[nodiscard]] type_version version() const override { return in_force_; }
  [[nodiscard]] index_t index() const override { return entry_->index(); }
  [[nodiscard]] log_time now() const override { return entry_->now(); }
  [[nodiscard]] session_id session() const override { return {}; }
  // `reply` and `fail` throw, because there is no command to answer.
  void reply(const google::protobuf::MessageLite& result) override { entry_->reply(result); }
  void fail(const absl::Status& status) override { entry_->fail(status); }
  using commit_context::publish;
  void publish_message(
      std::optional<session_id> to, const google::protobuf::MessageLite& event) override {
    const std::shared_ptr<google::protobuf::MessageLite> copy{event.New()};
    copy->CheckTypeAndMergeFrom(event);
    held_.emplace_back([this, to, copy] { entry_->publish_message(to, *copy); });
  }
  void publish(session_id to, std::string event) override {
    held_.emplace_back([this, to, bytes = std::move(event)] { entry_->publish(to, bytes); });
  }
  void schedule(timer_key key, log_time at) override {
    held_.emplace_back([this, key, at] { entry_->schedule(key, at); });
  }
  void cancel(timer_key key) override {
    held_.emplace_back([this, key] { entry_->cancel(key); });
  }
  void touched(std::string_view key, std::uint64_t position) override {
    entry_->touched(key, position);
  }

 private:
  commit_context* entry_;
  type_version in_force_;
  std::vector<std::function<void()>> held_;
};

}  // namespace atomix::resources
