// SPDX-License-Identifier: Apache-2.0
/// \file The life of one candidate: for a `leadership`, or for one shard.
///
///   wait for a grant --> run the function --> release --> pause --> wait for a grant ...
///
/// A stop ends the wait, or asks the function to return. The release always follows the return.
#pragma once

#include "resources/handle/serving/background_work.hpp"
#include "resources/leadership/contest.hpp"
#include "resources/leadership/leader_runner.hpp"

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>

namespace atomix::resources {

/// Calls `on_end` with the reason when `session` has ended and no other follows.
[[nodiscard]] listening when_session_is_over(
    const std::shared_ptr<invoker>& session,
    const std::function<void(const absl::Status&)>& on_end);
/// Whether the cluster will always refuse the call. A feature that is not on yet may come.
[[nodiscard]] bool is_refused_for_good(const absl::Status& error);
/// The error of a candidate between two sessions.
[[nodiscard]] absl::Status without_cluster();
/// The result of `ended` for the function itself, which would wait for its own return.
[[nodiscard]] future<void> own_end();

/// Thread-safe. Requires: owned by a shared pointer.
class leader_loop final : public background_work, public std::enable_shared_from_this<leader_loop> {
 public:
  /// `on_failure` is called after each turn whose function has failed. It may be null.
  leader_loop(
      contest in,
      leader_function<>::body lead,
      std::shared_ptr<leader_runner> runner,
      std::function<void()> on_failure = nullptr);

  void start();
  /// `why` becomes the result of `ended`. Only the first call counts.
  void stop(const absl::Status& why = absl::OkStatus());
  /// Ready after a stop, once the function has returned.
  [[nodiscard]] future<void> idle() const { return idle_.get_future(); }
  /// Ready after that, once the grant or the wait is given back.
  [[nodiscard]] future<void> ended() const { return ended_.get_future(); }
  [[nodiscard]] bool is_leading() const;
  [[nodiscard]] absl::Status last_error() const;
  /// How many turns in a row have failed. A turn that lasts for some seconds ends the row.
  [[nodiscard]] unsigned failures() const;

  [[nodiscard]] future<void> finish() override;
  void abandon() override {}
  [[nodiscard]] bool needs_grants() const override;

 private:
  struct turn {
    explicit turn(fenced_grant of) : grant(std::move(of)) {}
    const fenced_grant grant;
    std::stop_source stop;
    std::atomic<bool> is_decided = false;  // the function has begun, or never will
  };

  void enter();
  void on_entered(const absl::StatusOr<fenced_grant>& got);
  void on_error(const absl::Status& error);
  void run(const std::shared_ptr<turn>& now);
  void await_recovery(const std::shared_ptr<turn>& now);
  void record_result(const absl::Status& how);
  void request_stop(const std::shared_ptr<turn>& now);
  void end_turn(const turn& now);
  void rest(std::chrono::milliseconds pause);
  void leave();

  const contest in_;
  const leader_function<>::body lead_;
  const std::shared_ptr<leader_runner> runner_;
  const std::function<void()> on_failure_;
  const promise<void> idle_;
  const promise<void> ended_;
  std::atomic<session_state> state_ = session_state::connecting;
  mutable std::mutex mutex_;  // guards all below
  listening states_;
  listening changes_;  // keeps `state_` up to date
  std::optional<absl::Status> stopped_;
  bool is_busy_ = false;  // it waits, runs the function or releases
  std::optional<future<fenced_grant>> wait_;
  std::shared_ptr<turn> turn_;
  absl::Status last_error_;  // of the last attempt to stand
  absl::Status failure_;     // of the last turn, until the next one has recovered
  unsigned failures_ = 0;
};

}  // namespace atomix::resources
