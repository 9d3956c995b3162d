// SPDX-License-Identifier: Apache-2.0
/// \file An invoker between the handles of one resource and their session. It shows the checks of
/// public calls what a handle sent and received, and simulates a busy client.
#pragma once

#include "sim/service/resources/machine_messages.hpp"
#include "sim/service/resources/registrations.hpp"

#include "resources/handle/forwarding_invoker.hpp"
#include "resources/handle/listening.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::sim {

/// A command or query that a public call has caused.
struct captured_call {
  resource_name resource;
  std::optional<consistency> level;  ///< absent: a command
  std::string operation;
  std::optional<absl::StatusOr<outcome>> reply = {};  ///< set before the handle sees it
  std::uint64_t replied_at = 0;                       ///< see `call_monitor::now`
};

using event_observer = std::function<void(index_t, const any_message&)>;

/// Half of all monitors refuse some of the calls that handles make by themselves, as a session does
/// while other threads have too many calls under way. Used by one thread, on which the session runs
/// its callbacks too.
class call_monitor final : public resources::forwarding_invoker,
                           public std::enable_shared_from_this<call_monitor> {
 public:
  call_monitor(
      std::shared_ptr<invoker> session,
      resource_name resource,
      const machine_messages& messages,
      std::uint64_t seed);
  /// Requires: owned by a shared pointer; called once, before a handle is made.
  void start();

  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override;
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override;
  listener_id listen(const std::string& resource, event_listener listener) override;
  void forget(listener_id listener) override;
  void when_there_is_room(std::function<void(const absl::Status&)> then) override;
  /// Drops the timer of a public call that waits with a timeout. Its result is checked against the
  /// cluster's answer, however late that is. Generators give up waits by `cancel` and by dropping.
  void call_after(std::chrono::milliseconds delay, const std::function<void()>& then) override;
  [[nodiscard]] std::optional<std::chrono::system_clock::time_point> time_of_day() const override {
    return time_of_day_;
  }
  /// Sets the client's time of day. None: it has no such clock.
  void show_time_of_day(std::optional<std::chrono::system_clock::time_point> now) {
    time_of_day_ = now;
  }

  /// Calls between these two belong to one public call.
  void begin_capture() { captured_.emplace(); }
  [[nodiscard]] std::vector<std::shared_ptr<captured_call>> end_capture();
  [[nodiscard]] bool is_capturing() const { return captured_.has_value(); }
  /// The next command is not sent, but gets this reply at once. For public calls that block.
  void answer_next(outcome reply) { prepared_ = std::move(reply); }

  /// Observers and handles get an event in the order in which they began to listen.
  [[nodiscard]] listening observe(event_observer observer);
  /// While `observer` lives, it gets each event before any handle does, possibly more than once.
  void observe_first(std::weak_ptr<event_observer> observer);

  /// `observer` gets each answer to a query that is not a public call, before the handle does.
  void observe_answers(std::function<void(const outcome&)> observer) {
    on_answer_ = std::move(observer);
  }

  /// `observer` gets each command and its reply, before the handle does.
  using reply_observer = std::function<void(std::string_view, const absl::StatusOr<outcome>&)>;
  void observe_replies(reply_observer observer) { on_any_reply_ = std::move(observer); }
  /// For waiting calls that end with the reply to a command that the handle makes by itself.
  /// `observe_first` shows what `decode` makes of that command and its reply, unless it is null.
  using reply_decoder = std::function<std::unique_ptr<any_message>(
      std::string_view command, const std::string& reply)>;
  void treat_replies_as_events(reply_decoder decode) { on_reply_ = std::move(decode); }

  [[nodiscard]] const resource_name& resource() const { return resource_; }
  [[nodiscard]] const machine_messages& messages() const { return messages_; }
  [[nodiscard]] registrations& registered() { return registered_; }
  [[nodiscard]] absl::Status check_registrations() const;
  /// The number of calls so far.
  [[nodiscard]] std::uint64_t now() const { return calls_; }
  /// Whether the cluster has answered an `events_handled` that was sent after that moment.
  [[nodiscard]] bool has_barrier_after(std::uint64_t moment) const { return barrier_ > moment; }
  /// Whether a command that a handle made by itself is in flight, or waits for room.
  [[nodiscard]] bool has_own_calls() const { return own_calls_ != 0; }
  /// The status of the last command that a handle made by itself.
  [[nodiscard]] const absl::Status& last_own_reply() const { return last_own_reply_; }

 private:
  /// Adds the call to the capture. Returns the completion for it.
  [[nodiscard]] completion capture(captured_call call, completion done);
  [[nodiscard]] completion show_answer(completion done);
  [[nodiscard]] completion show_reply(const std::string& operation, completion done);
  [[nodiscard]] completion show_any_reply(const std::string& operation, completion done);
  [[nodiscard]] completion track(registration_step step, completion done);
  [[nodiscard]] bool refuses() { return is_busy_ && noise_.chance(1, 3); }
  void on_event(index_t at, std::string_view event);
  void show_first(index_t at, const any_message& event);

  std::optional<std::chrono::system_clock::time_point> time_of_day_;
  resource_name resource_;
  const machine_messages& messages_;
  prng noise_;
  bool is_busy_;
  listening states_;
  std::optional<std::vector<std::shared_ptr<captured_call>>> captured_;
  std::optional<outcome> prepared_;
  std::vector<std::weak_ptr<event_observer>> first_observers_;
  std::function<void(const outcome&)> on_answer_;
  reply_decoder on_reply_;
  reply_observer on_any_reply_;
  registrations registered_;
  std::uint64_t calls_ = 0;
  std::uint64_t barrier_ = 0;
  std::size_t own_calls_ = 0;
  absl::Status last_own_reply_;
};

}  // namespace atomix::sim
