// SPDX-License-Identifier: Apache-2.0
/// \file The shards that one member runs, or waits for.
#pragma once

#include "resources/leadership/leader_loop.hpp"
#include "resources/leadership/shard_plan.hpp"

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace atomix::resources {

/// Keeps one `leader_loop` for each wanted shard. Thread-safe. Requires: owned by a shared pointer.
class shard_runs : public std::enable_shared_from_this<shard_runs> {
 public:
  using loops = std::vector<std::shared_ptr<leader_loop>>;

  shard_runs(
      std::shared_ptr<invoker> session,
      std::string group,
      leader_function<std::size_t>::body work,
      std::shared_ptr<leader_runner> runner);

  /// `listener` is called after a failure if `keeps_failing`. Call it before `want`.
  void on_failing(std::function<void()> listener) { on_failing_ = std::move(listener); }
  /// Stops all other shards. A shard that is still stopping starts again after its end.
  void want(shard_list shards);
  /// Stops all shards for good, and returns those that have not ended.
  loops stop();
  [[nodiscard]] shard_list owned() const;
  [[nodiscard]] bool is_running() const;
  /// Whether the function has failed several times in a row for each shard. A shard that fails
  /// alone would probably fail at other members too.
  [[nodiscard]] bool keeps_failing() const;
  /// The first error of a shard's lock or function; ok if there is none.
  [[nodiscard]] absl::Status last_error() const;

 private:
  /// Releases the lock.
  void follow(std::unique_lock<std::mutex> lock);
  void on_ended(std::size_t shard, const absl::Status& how);

  const std::shared_ptr<invoker> session_;
  const std::string group_;
  const leader_function<std::size_t>::body work_;
  const std::shared_ptr<leader_runner> runner_;
  std::function<void()> on_failing_;
  mutable std::mutex mutex_;  // guards all below
  shard_list wanted_;
  std::map<std::size_t, std::shared_ptr<leader_loop>> loops_;
  bool is_stopped_ = false;
};

}  // namespace atomix::resources
