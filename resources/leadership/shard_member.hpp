// SPDX-License-Identifier: Apache-2.0
/// \file One member of the group of `shards`. Each change of the group starts a round:
///
///   listen --> read the members --> join, unless that is done --> follow the plan --> claim
///
/// One round runs at a time, so changes that come meanwhile cost one more round. A member whose
/// function keeps failing backs off: for a while it claims to be leaving.
#pragma once

#include "resources/leadership/shard_runs.hpp"
#include "resources/leadership/shards.hpp"

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace atomix::resources {

/// Thread-safe. Requires: owned by a shared pointer.
class shard_member final : public background_work,
                           public std::enable_shared_from_this<shard_member> {
 public:
  shard_member(
      const atomix::group& members,
      shard_options options,
      leader_function<std::size_t>::body work,
      std::shared_ptr<leader_runner> runner);

  void start();
  /// `why` becomes the result of `ended`. Only the first call counts.
  void stop(const absl::Status& why = absl::OkStatus());
  [[nodiscard]] future<void> ended() const { return ended_.get_future(); }
  [[nodiscard]] shard_list owned() const { return runs_->owned(); }
  [[nodiscard]] std::vector<std::string> owners() const;
  [[nodiscard]] absl::Status last_error() const;

  [[nodiscard]] future<void> finish() override;
  void abandon() override {}
  [[nodiscard]] bool needs_grants() const override { return runs_->is_running(); }

 private:
  [[nodiscard]] std::function<void()> refresher();
  void refresh();
  void join();
  void read();
  void on_members(const std::vector<group_member>& all);
  [[nodiscard]] bool has_joined() const;
  /// Whether this member should leave the shards to the others now.
  [[nodiscard]] bool backs_off(bool has_others);
  void end_back_off(std::uint64_t number);
  /// Publishes the claim, and ends the round.
  void claim(const shard_claim& wanted);
  /// Ends the round, because the member `other` has another count.
  void stay_out(const std::string& other, std::size_t count);
  void on_expired();
  /// Gives all shards up, until the next round.
  void forget_plan();
  void end_round(const absl::Status& how);
  void leave();

  const std::shared_ptr<invoker> session_;
  const atomix::group group_;  // its listeners do not wait behind the callbacks of users
  const shard_options options_;
  const std::shared_ptr<leader_runner> runner_;
  const std::shared_ptr<shard_runs> runs_;
  const promise<void> runs_ended_;
  const promise<void> left_;
  const promise<void> ended_;
  std::vector<listening> listeners_;  // set by `start`
  subscription changes_;              // only a round uses it, or `leave` after the last one
  mutable std::mutex mutex_;          // guards all below
  std::optional<std::string> id_;     // absent: it has not joined
  std::vector<std::string> owners_;
  absl::Status last_error_;
  absl::Status backed_off_for_;  // the failure of the function; ok: it does not back off
  std::uint64_t back_offs_ = 0;  // all so far
  unsigned back_offs_in_a_row_ = 0;
  bool is_in_round_ = false;
  bool is_stale_ = false;  // something has changed since the round began
  bool is_stopped_ = false;
};

}  // namespace atomix::resources
