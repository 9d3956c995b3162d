// SPDX-License-Identifier: Apache-2.0
/// \file Resources in this process, without a cluster: for unit tests, also those of users.
///
///   atomix::local_replica replica;
///   atomix::counter hits{replica.connect(), "hits"};
///   hits.increment_and_get().get();
#pragma once

#include "resources/handle/invoker.hpp"
#include "resources/host/command_planner.hpp"
#include "resources/host/machine_registry.hpp"
#include "resources/host/session_table.hpp"
#include "resources/local/local_port.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix {

class local_replica;
namespace resources {
class wait_table;
}  // namespace resources

/// A session with a `local_replica`. Completions and listeners run before the call that caused them
/// returns, or, inside a completion or listener, after that one. All on one thread.
class local_invoker final : public invoker {
 public:
  void command(const resource_name& resource, std::string operation, completion done) override;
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
  listener_id watch_state(state_listener listener) override;
  void forget(listener_id listener) override;
  void call_after(std::chrono::milliseconds delay, const std::function<void()>& then) override;
  [[nodiscard]] std::shared_ptr<direct_port> direct() override { return port_; }

  /// The session as machines see it. It changes with `local_replica::reopen`.
  [[nodiscard]] session_id id() const { return id_; }
  /// The state that listeners of `watch_state` were last given.
  [[nodiscard]] session_state state() const { return state_; }
  /// How many listeners of events and of its state are registered.
  [[nodiscard]] std::size_t listeners() const { return listeners_.size() + watchers_.size(); }

 private:
  friend class local_replica;
  local_invoker(local_replica& replica, const std::shared_ptr<resources::local_services>& others)
      : replica_(&replica), port_(std::make_shared<resources::local_port>(others)) {}
  void enter(session_state state);
  void deliver(const resources::session_event& event);

  local_replica* replica_;
  std::shared_ptr<resources::local_port> port_;
  session_id id_;
  session_state state_ = session_state::connecting;
  std::uint64_t timeout_ms_ = 0;
  std::uint64_t sequence_ = 0;
  std::uint64_t events_seen_ = 0;
  listener_id last_listener_;
  std::map<listener_id, std::pair<std::string, event_listener>> listeners_;
  std::map<listener_id, state_listener> watchers_;
};

/// Applies calls as a replica applies committed entries, but without consensus: each call is its
/// own entry. Must outlive its invokers. Owned by one thread.
class local_replica {
 public:
  /// Starts without resources or sessions. It runs only the types in `registry`.
  explicit local_replica(resources::machine_registry registry = resources::builtin_machines());

  /// Opens a new session.
  [[nodiscard]] std::shared_ptr<local_invoker> connect(std::uint64_t timeout_ms = 10'000);
  /// Advances log time by `ms`. Sessions stay alive meanwhile, and timers fire on time.
  void advance(std::uint64_t ms);
  /// Lets the session expire: advances log time by its timeout, without keep-alives from it.
  void expire(const std::shared_ptr<local_invoker>& session);
  /// Ends the session at once, as `client::close` does. What it held is released.
  void close(const std::shared_ptr<local_invoker>& session);
  /// Gives an expired client a new session.
  void reopen(const std::shared_ptr<local_invoker>& session);

  /// The current log time. Only `advance` and `expire` move it.
  [[nodiscard]] log_time now() const { return now_; }
  /// The wall-clock time for tasks with `at` or `every`. It begins at 2020-01-01T00:00:00Z, and
  /// moves with log time.
  [[nodiscard]] std::chrono::system_clock::time_point time_of_day() const;
  /// Sets the time of day. Log time stays, as in a cluster without a leader.
  void set_time_of_day(std::chrono::system_clock::time_point time);
  /// The index of the last applied entry.
  [[nodiscard]] index_t index() const { return index_; }
  /// A hash of all sessions and resources. Use it to check that two runs end in the same state.
  [[nodiscard]] std::uint64_t state_hash() const;
  /// What machines have thrown in commands, timers and hooks: a server would log it.
  [[nodiscard]] const std::vector<std::string>& failures() const { return failures_; }

 private:
  friend class local_invoker;
  struct call {
    local_invoker* from;
    resource_name resource;
    std::string operation;
    completion done;
    bool unless_held = false;
  };

  void enqueue(std::function<void()> work);
  void open(local_invoker& session);
  void command(const call& c);
  /// `wait` is the query's ticket if it has waited before.
  void query(const call& c, std::uint64_t wait = 0);
  void release_queries();
  void pass_time(std::uint64_t ms);
  [[nodiscard]] absl::StatusOr<outcome> apply(const call& c);
  [[nodiscard]] absl::Status check(const call& c) const;
  void keep_alive();
  /// Adds an entry, if a resource awaits the present time of day.
  void tell_time_of_day();
  resources::task_reply run_command(const std::string& name, const resources::task& command);
  void run_closings(const std::vector<session_id>& ended);
  std::vector<resources::task_reply> run_host(
      const std::string& name, resources::machine_host& host, std::vector<resources::task> tasks);
  void remove_obsolete();
  void deliver_events();
  void notify_ended(const std::vector<session_id>& ended, session_state how);

  resources::command_planner planner_;
  resources::directory directory_;
  std::uint64_t used_revision_ = 0;  // see `commit_context`
  resources::session_table sessions_;
  std::map<std::string, std::shared_ptr<resources::machine_host>> hosts_;
  std::vector<std::shared_ptr<local_invoker>> invokers_;
  const std::shared_ptr<resources::local_services> services_ =
      std::make_shared<resources::local_services>();
  index_t index_;
  log_time now_;
  std::uint64_t time_of_day_ms_ = 1'577'836'800'000;
  std::deque<std::function<void()>> waiting_;
  std::shared_ptr<resources::wait_table> waits_;
  std::map<std::uint64_t, call> parked_;                   // queries, by their tickets
  std::multimap<log_time, std::function<void()>> timers_;  // the clients' timers
  std::vector<std::string> failures_;
  bool working_ = false;
};

}  // namespace atomix
