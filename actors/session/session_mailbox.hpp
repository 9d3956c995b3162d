// SPDX-License-Identifier: Apache-2.0
/// \file What the actor of a session and the threads of its users share.
#pragma once

#include "actors/session/cluster_tracker.hpp"
#include "actors/session/session_options.hpp"

#include "net/address.hpp"
#include "resources/handle/grant_deadline.hpp"
#include "resources/handle/invoker.hpp"
#include "resources/handle/retry_when_full.hpp"

#include <absl/functional/function_ref.h>

#include <atomic>
#include <map>
#include <mutex>
#include <vector>

namespace atomix::actors {

/// A call on its way from any thread to the session.
struct session_call {
  bool is_query = false;
  resource_name resource;
  std::string operation;
  consistency level = consistency::atomic;
  completion done;
  std::shared_ptr<const std::string> caller = {};  ///< see `log::Command`; null: none
  bool is_withdrawable = false;  ///< `done` is a `withdrawable`; spares other calls a type check
  bool unless_held = false;      ///< see `withdrawal`

  [[nodiscard]] std::size_t bytes() const {
    return operation.size() + resource.name.size() + resource.type.size();
  }
};

/// Thread-safe. Completions and listeners run, and are destroyed, outside the lock: they may call
/// the session again. `wake` runs under the lock and only before the end, so the actor is alive.
class session_mailbox {
 public:
  using waker = absl::FunctionRef<void()>;
  using call_filter = std::function<bool(const session_call&)>;
  using room_listener = std::function<void(const absl::Status&)>;

  /// Calls that have not left this client.
  struct unsent_calls {
    std::vector<session_call> calls;
    std::vector<room_listener> waiting_for_room;
    void fail(const absl::Status& why) const;
  };

  /// `clock`: see `invoker::clock`.
  explicit session_mailbox(session_options options, std::shared_ptr<alarm_clock> clock = nullptr)
      : options_(std::move(options)), clock_(std::move(clock)) {}
  [[nodiscard]] const std::shared_ptr<alarm_clock>& clock() const { return clock_; }
  [[nodiscard]] const session_options& options() const { return options_; }
  [[nodiscard]] const std::shared_ptr<cluster_tracker>& cluster() const { return cluster_; }

  // The following functions are for users' threads: see `session`.
  /// Queues a call, or refuses it if it exceeds the limits. Wakes the actor only once until it
  /// takes the calls. `condition`: see `withdrawal`.
  void add(
      session_call&& call, waker wake, const std::function<absl::Status()>& condition = nullptr);
  void wait_for_room(room_listener then, waker wake);
  /// The first step of a close: the grants end, and an expiry closes the session. `done` is kept
  /// for `confirm_close`. Returns false instead if the session is over.
  [[nodiscard]] bool announce_close(const std::function<void()>& done);
  /// The second step: later calls are refused.
  void close(waker wake);
  listener_id listen(const std::string& resource, event_listener listener);
  listener_id watch_state(state_listener listener);
  void forget(listener_id listener);
  [[nodiscard]] session_id id() const;
  [[nodiscard]] session_state state() const;
  [[nodiscard]] std::shared_ptr<grant_deadline> deadline() const;
  [[nodiscard]] std::string server_errors() const;
  [[nodiscard]] std::uint64_t timeout_ms() const { return timeout_ms_; }
  [[nodiscard]] absl::Status last_refusal() const;
  [[nodiscard]] closed_session last_closed() const;

  // The following functions are for the session's actor.
  /// Records that a session has opened. Returns its deadline; null without a clock.
  [[nodiscard]] std::shared_ptr<grant_deadline> begin_session(std::uint64_t until_ms);
  [[nodiscard]] std::vector<session_call> take_calls();
  /// Removes and returns the unsent calls. Calls made after the deadline was seen to pass stay for
  /// the next session.
  [[nodiscard]] unsent_calls take_unsent();
  [[nodiscard]] bool has_commands() const;
  /// Leaves the calls here while no session is open, and notes when the new ones arrived.
  /// Returns the new queries for which `passes` is true instead, unless they must see a held
  /// command.
  std::vector<session_call> hold_calls(std::uint64_t now, const call_filter& passes = nullptr);
  /// When the oldest held call has waited for the session timeout.
  [[nodiscard]] std::uint64_t held_deadline_ms() const;
  void refuse_overdue_calls(std::uint64_t now);
  /// Notifies the calls that wait for room, if there is room beside these pending ones.
  void offer_room(std::size_t pending, std::size_t pending_bytes);
  void publish(const std::string& resource, index_t index, std::string_view event) const;
  /// Notifies the watchers of a change. The final state drops all listeners, and never changes.
  void set_state(session_state next, session_id id);
  void record_timeout(std::uint64_t ms) { timeout_ms_.store(ms, std::memory_order_relaxed); }
  void record_error(const net::address& server, std::string why);
  /// Records why the cluster refuses this client. The refusal is kept until the state is
  /// `connected` again.
  void record_refusal(absl::Status why);
  void record_closed(closed_session which);
  /// Calls the `done` of each close. Requires: `is_over`.
  void confirm_close();
  /// Whether `announce_close` was called.
  [[nodiscard]] bool will_close() const;
  [[nodiscard]] bool is_closing() const;
  /// Whether the session has ended, and no other follows.
  [[nodiscard]] bool is_over() const;

 private:
  class watcher;
  [[nodiscard]] bool is_over_locked() const;
  [[nodiscard]] absl::Status why_over_locked() const;
  [[nodiscard]] std::string server_errors_locked() const;

  const session_options options_;
  const std::shared_ptr<alarm_clock> clock_;
  const std::shared_ptr<cluster_tracker> cluster_ =
      std::make_shared<cluster_tracker>(options_.callbacks);
  mutable std::mutex mutex_;  // guards what is below
  std::vector<session_call> calls_;
  std::size_t calls_bytes_ = 0;
  std::size_t commands_ = 0;  // the number of commands in `calls_`
  // Deadlines of the first calls in `calls_`; ascending.
  std::vector<std::uint64_t> held_deadlines_ms_;
  std::shared_ptr<grant_deadline> deadline_;  // of the last session that was opened
  bool is_session_open_ = false;              // as far as the actor knows
  // Calls that were made after the loss was reported, and before the actor ended the session.
  std::vector<session_call> late_calls_;
  std::size_t late_calls_bytes_ = 0;
  bool is_woken_ = false;
  std::vector<room_listener> waiting_for_room_;
  bool will_close_ = false;
  bool is_closing_ = false;
  std::vector<std::function<void()>> closers_;
  listener_id last_listener_;
  std::map<std::string, std::map<listener_id, event_listener>> listeners_;
  std::map<listener_id, std::string> resource_of_listener_;
  std::map<listener_id, std::shared_ptr<watcher>> watchers_;
  session_state state_ = session_state::connecting;
  std::uint64_t state_version_ = 1;
  session_id id_;
  absl::Status refusal_;
  closed_session closed_;
  std::atomic<std::uint64_t> timeout_ms_{0};
  std::map<net::address, std::string> server_errors_;  // the latest of each server
};

using resources::session_has_ended;
[[nodiscard]] absl::Status too_many_calls(const session_options& options);

}  // namespace atomix::actors
