// SPDX-License-Identifier: Apache-2.0
/// \file The clients of a run: each has a session and programs that use resources through the
/// public handles, in virtual time, checking what they see as they go.
#pragma once

#include "actors/history/observed.hpp"
#include "sim/service/cluster/client_hosts.hpp"
#include "sim/service/history/client_history.hpp"
#include "sim/service/history/fault_free_window.hpp"
#include "sim/service/resources/call_generator.hpp"
#include "sim/service/resources/grant_beliefs.hpp"
#include "sim/world/engine/violations.hpp"
#include "sim/world/engine/world.hpp"
#include "sim/world/nodes/planned_call.hpp"

#include "resources/handle/invoker.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::actors {
class running_program;
}  // namespace atomix::actors

namespace atomix::sim {

class recording_invoker;
class client_programs;

struct workload_counts {
  std::uint64_t acknowledged = 0;
  std::uint64_t failed = 0;
  std::uint64_t unknown = 0;
  std::uint64_t sessions = 0;
  std::uint64_t transactions = 0;       ///< of list-append that have committed
  std::uint64_t port_transactions = 0;  ///< those of them that went through etcd's port

  [[nodiscard]] std::uint64_t calls() const { return acknowledged + failed + unknown; }
};

/// What a program is given. The referenced objects outlive the program.
struct program_parts {
  world& at;
  findings& found;
  workload_counts& counts;
  process_id process;
  std::string client;
  std::string host = {};              ///< the client's host
  std::size_t number = 0;             ///< the client's number
  std::size_t clients = 1;            ///< the number of clients
  std::size_t position = 0;           ///< the program's position in `system_description::programs`
  prng rng{0};                        ///< randomness for the current call
  std::function<void()> leave = {};   ///< closes the client's session; it gets another one
  std::function<void()> expire = {};  ///< abandons the session without closing it
  claim_sink claim = {};
  /// Records the start of a call for a model: see `node_observer::begin_call`.
  std::function<observed(std::string_view object, const std::string& f, const checker::value&)>
      record = {};
  /// Returns the context of the client's session. It starts with its first use.
  std::function<actors::running_program&()> context = {};
};

/// One client's use of one kind of resource. It makes the planned calls one at a time until it is
/// stopped, and then a last call that checks the outcome.
class program {
 public:
  explicit program(program_parts parts) : parts_(std::move(parts)) {}
  program(const program&) = delete;
  program& operator=(const program&) = delete;
  virtual ~program() = default;

  /// Called when the client has a new session. The program takes its handles from it.
  virtual void bind(const std::shared_ptr<invoker>& session) = 0;
  /// Called when the session has expired and the client opens the next one. Handles stay valid.
  virtual void go_on_in_next_session() {}
  void tell_session(session_state state) {
    connected_ = state == session_state::connected;
    over_ = state == session_state::expired || state == session_state::closed;
    if (over_) ++ended_;
    session_changed(state);
  }
  /// Call this when the client closes the session. What the session holds counts as released from
  /// now on.
  void tell_leaving() {
    leaving_ = true;
    session_left();
  }
  /// Call this when the session is over and all listeners were told. It checks what they heard.
  void check_session_is_over();
  /// Drops the program's handles, because the session ends. Calls in progress then fail.
  virtual void unbind() = 0;
  [[nodiscard]] virtual std::string_view name() const = 0;

  void start(const std::vector<planned_call>& calls);
  void stop();
  void check_outcome();
  /// Whether the program is idle after `stop` or `check_outcome`.
  [[nodiscard]] bool at_rest() const { return at_rest_; }
  /// Returns the error of the last read of the outcome; ok if none failed.
  [[nodiscard]] const absl::Status& outcome() const { return outcome_; }
  /// Whether the program must not start new operations.
  [[nodiscard]] bool stopping() const { return stopping_; }
  /// Whether the session is connected. Only then is it certain that answers concern a live session.
  [[nodiscard]] bool connected() const { return connected_; }
  /// Whether a leader's function runs. A close must then leave the session to expire.
  [[nodiscard]] virtual bool needs_grants() const { return false; }

 protected:
  /// Starts one operation, which calls `finished` at its end.
  virtual void operate() = 0;
  /// Releases what the program holds before it stops. Returns true if there was something, and then
  /// calls `finished` later.
  virtual bool let_go() { return false; }
  /// Starts the last operation, which calls `finished`. It is repeated until it succeeds.
  virtual void read_outcome() = 0;

  /// Called before an operation. Returns true if the session's deadline has passed, so that the
  /// operation must wait for the next session.
  virtual bool sees_deadline_passed() { return false; }
  virtual void session_changed(session_state) {}
  virtual void session_left() {}
  /// Called after the session has ended. Checks that the program was told of the end.
  virtual void check_farewell() {}
  /// Whether the program waits for something that the end of its session must end.
  [[nodiscard]] virtual bool still_waits() const { return false; }
  /// Whether an operation is in progress.
  [[nodiscard]] bool under_way() const { return busy_; }
  /// Whether the program is making its final reads.
  [[nodiscard]] bool looks() const { return checking_; }
  /// Whether the session is being closed. Another one follows.
  [[nodiscard]] bool leaving() const { return leaving_; }
  /// Whether the session is being closed or has ended.
  [[nodiscard]] bool has_no_session() const { return leaving_ || over_; }

  /// Records the end of one of an operation's calls, other than the last.
  void one_ended(const absl::Status& status);
  /// Records the end of an operation's last call.
  void finished(const absl::Status& status);
  [[nodiscard]] program_parts& parts() { return parts_; }
  [[nodiscard]] world& at() { return parts_.at; }

 private:
  void call(std::uint64_t word);
  void go_on();
  void check_session_ends();

  program_parts parts_;
  bool busy_ = false;  // a call is under way
  bool connected_ = false;
  bool over_ = false;  // the session has ended; another one follows
  bool leaving_ = false;
  bool stopping_ = false;
  bool checking_ = false;
  bool at_rest_ = false;
  absl::Status outcome_;
  std::uint64_t ended_ = 0;  // number of sessions that have ended
};

/// Who holds which exclusive resource, and what else the programs of all clients were told.
class client_holdings : public client_trust {
 public:
  explicit client_holdings(findings& f) : findings_(f) {}
  client_holdings(const client_holdings&) = delete;
  client_holdings& operator=(const client_holdings&) = delete;

  [[nodiscard]] grant_beliefs& beliefs_of(const std::string& resource);
  /// See `grant_beliefs::on_stall`.
  void on_stall(const std::string& client, process_id who, sim_duration session_timeout);
  [[nodiscard]] client_notes& notes_of(const std::string& resource) { return notes_[resource]; }
  /// What the programs of one kind share. Requires: each `name` has one type.
  template <class Shared>
  [[nodiscard]] Shared& shared(const std::string& name) {
    std::shared_ptr<void>& found = shared_[name];
    if (found == nullptr) found = std::make_shared<Shared>();
    return *static_cast<Shared*>(found.get());
  }

  fault_free_window calm;
  sim_duration timeout_of_sessions = 0;

 private:
  findings& findings_;
  std::map<std::string, grant_beliefs> beliefs_;
  std::map<std::string, client_notes> notes_;
  std::map<std::string, std::shared_ptr<void>> shared_;
};

/// All clients of a run.
class workload {
 public:
  workload(
      world& w,
      client_hosts& c,
      findings& f,
      client_history& book,
      const std::vector<planned_call>& calls);
  workload(const workload&) = delete;
  workload& operator=(const workload&) = delete;
  ~workload();

  /// Starts the first `programs` programs of `about`, and any later ones that have planned calls.
  void start(client_programs& about, std::size_t programs);
  /// Starts no new operations. `at_rest` becomes true once all have ended.
  void stop();
  /// Sets whether clocks keep to the speed that sessions rely on; see `grant_beliefs`.
  void trust_clocks(bool trusted) { holdings_.clocks_trusted = trusted; }
  /// Tells the programs in which window they may demand progress.
  void expect_calm(const fault_free_window& window, sim_duration session_timeout) {
    holdings_.calm = window;
    holdings_.timeout_of_sessions = session_timeout;
  }
  /// Call this when the event loop of client `number` stalls.
  void on_stall(std::size_t number, sim_duration session_timeout);
  /// Starts the final reads. `at_rest` becomes true again once they have succeeded.
  /// With `are_unused_left_out`, programs without planned calls do nothing.
  void check_outcome(bool are_unused_left_out = false);
  /// Call this if the actors of the clients end before this object does.
  void kill_contexts();
  [[nodiscard]] bool at_rest() const;
  /// Returns the programs that are not at rest, such as "c1 counter, c2 lock (the lock is held
  /// still)".
  [[nodiscard]] std::string not_at_rest() const;
  [[nodiscard]] const workload_counts& counts() const { return counts_; }

 private:
  struct client;
  [[nodiscard]] program_parts parts_of(client& c, std::size_t position);
  void open_session(client& c);
  [[nodiscard]] actors::running_program& context_of(client& c);
  void leave(client& c);
  void session_changed(client& c, std::uint64_t generation, session_state state);
  void go_on_in_next_session(client& c);

  world& world_;
  client_hosts& hosts_;
  findings& findings_;
  client_history& book_;
  workload_counts counts_;
  const std::vector<planned_call>& calls_;
  client_holdings holdings_;
  std::vector<std::unique_ptr<client>> clients_;
};

}  // namespace atomix::sim
