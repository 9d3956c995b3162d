// SPDX-License-Identifier: Apache-2.0
/// \file The history of a run's clients: every call of every session, in one order. Plain data,
/// written by `recording_invoker` while the run goes on, judged by `log_order_check` when it is
/// over.
#pragma once

#include "sim/service/resources/store/store_claim.hpp"
#include "sim/world/engine/time.hpp"

#include "resources/handle/consistency.hpp"
#include "resources/handle/invoker.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/statusor.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

struct recorded_call {
  std::size_t session = 0;    ///< position in `client_history::sessions`
  std::uint64_t process = 0;  ///< makes one call at a time; a new one follows an unknown outcome
  bool is_query = false;
  consistency level = consistency::atomic;  ///< of a query
  resource_name resource;
  std::string operation;
  /// Set once the caller has withdrawn the command. The log may then have either operation.
  std::optional<std::string> substitute;
  sim_time called = 0;
  std::uint64_t call_order = 0;  ///< calls, returns and events are numbered together
  index_t floor;                 ///< highest index that any client had been told before the call
  std::size_t floor_from = 0;    ///< the call that was told `floor`, unless that is none
  index_t session_floor;  ///< the highest index that this client had been told, in any session

  bool returned = false;
  certainty outcome = certainty::unknown;
  sim_time returned_at = 0;
  std::uint64_t return_order = 0;
  index_t index;  ///< as the client was told; none unless ok
  std::string result;
  absl::StatusCode code = absl::StatusCode::kOk;
  std::string error;
  bool lacked_room = false;  ///< the client has refused it: see `is_too_many_at_once`
  bool was_applied = false;  ///< its machine has got this command; known once the run is judged
  [[nodiscard]] bool ok() const { return returned && outcome == certainty::done; }
};

struct recorded_event {
  index_t index;
  std::string resource;
  std::string event;
  std::uint64_t order = 0;  ///< see `recorded_call::call_order`
  sim_time at = 0;
  bool wanted = true;  ///< false: no listener was left, and the cluster knew that at this index
};

/// The resource of each command that succeeded, by its index.
using client_writes = std::map<index_t, std::string>;

/// A call of `events_handled` that succeeded.
struct recorded_barrier {
  std::size_t session = 0;  ///< position in `client_history::sessions`
  /// The client's writes that were answered before the call, in any of its sessions.
  client_writes covers;
  index_t index;            ///< of the answer
  std::uint64_t order = 0;  ///< of the last call, return or event before the answer
  sim_time at = 0;
};

struct recorded_session {
  std::size_t client = 0;
  session_id id;  ///< none: the client never learned its id
  session_state state = session_state::connecting;
  sim_time state_since = 0;
  std::vector<std::pair<sim_time, session_state>> states;  ///< by time, from the first one told
  std::optional<sim_time> left;                            ///< when its client first closed it
  std::uint64_t left_order = 0;  ///< the order of the last call before the client left
  // These two are by its client's clock, if that is known.
  std::uint64_t state_since_ms = 0;
  std::uint64_t left_ms = 0;
  /// The session may end at any time, through a test or with its process. Only its answers are
  /// checked.
  bool is_disturbed = false;
  /// The first of the sessions that one client object has opened one after the other.
  std::size_t first = 0;
  index_t seen;  ///< in the first of them: the highest index that any of them was told
  std::vector<std::size_t>
      calls;  ///< positions in `client_history::calls`, in the order of the calls
  std::vector<recorded_event> events;
  std::optional<sim_time> end_committed;  ///< known once the run is judged
};

/// Used by one thread. Outlives the sessions that are recorded.
class client_history {
 public:
  client_history(std::function<sim_time()> now, std::vector<std::string> clients);
  client_history(const client_history&) = delete;
  client_history& operator=(const client_history&) = delete;

  /// Sets the function that reads each client's clock, in milliseconds. Null: the clocks are
  /// unknown.
  void know_clocks(std::function<std::uint64_t(std::size_t client)> shown) {
    shown_ = std::move(shown);
  }

  std::size_t add_session(std::size_t client);
  /// Adds the session that a client opens by itself after `previous`.
  std::size_t add_next_session(std::size_t previous);
  void session_changed(std::size_t session, session_id id, session_state state);
  void session_left(std::size_t session);
  void disturb(std::size_t session) { sessions_[session].is_disturbed = true; }
  void note_withdrawn(std::size_t call, std::string_view substitute) {
    calls_[call].substitute = substitute;
  }
  /// These three add what the committed log shows.
  void note_substituted(std::size_t call) {
    calls_[call].operation = calls_[call].substitute.value_or("");
  }
  void note_applied(std::size_t call) { calls_[call].was_applied = true; }
  void note_end(std::size_t session, sim_time committed) {
    sessions_[session].end_committed = committed;
  }
  /// Returns the position of the call.
  std::size_t add_call(recorded_call call);
  void add_return(std::size_t position, const absl::StatusOr<outcome>& answer);
  void add_event(std::size_t session, recorded_event heard);
  void add_barrier(std::size_t session, client_writes covers, index_t index);
  /// Records that a client calls `events_handled` on a resource of this type.
  void add_barrier_type(const std::string& type) { barrier_types_.insert(type); }
  void add_claim(store_claim made) { claims_.push_back(std::move(made)); }
  /// Stops recording, so that calls that fail only because the run ends are left out.
  void close() { closed_ = true; }

  /// Returns "; oldest call: ...", or an empty text if all calls have returned.
  [[nodiscard]] std::string oldest_pending_call() const;
  [[nodiscard]] const std::vector<recorded_call>& calls() const { return calls_; }
  [[nodiscard]] const std::vector<recorded_session>& sessions() const { return sessions_; }
  [[nodiscard]] const std::vector<recorded_barrier>& barriers() const { return barriers_; }
  [[nodiscard]] const std::vector<store_claim>& claims() const { return claims_; }
  [[nodiscard]] const std::set<std::string>& barrier_types() const { return barrier_types_; }
  [[nodiscard]] const std::string& client_of(const recorded_call& call) const {
    return clients_[sessions_[call.session].client];
  }
  [[nodiscard]] const std::string& client_of(const recorded_session& session) const {
    return clients_[session.client];
  }
  [[nodiscard]] sim_time now() const { return now_(); }
  /// Returns a token that expires with this history. A user's test may keep a handle for longer.
  [[nodiscard]] std::weak_ptr<void> life() const { return life_; }
  /// Explains why the calls until `end` are too few for a verdict; empty if they suffice.
  [[nodiscard]] std::string lack_of_successes(sim_time end) const;

 private:
  struct client_processes {
    std::vector<std::uint64_t> idle;  // the smallest last
    std::uint64_t made = 0;
  };
  [[nodiscard]] std::uint64_t take_process(std::size_t client);
  void give_back(std::size_t client, std::uint64_t process);

  [[nodiscard]] std::uint64_t shown_to(std::size_t client) const {
    return shown_ ? shown_(client) : 0;
  }

  std::function<sim_time()> now_;
  std::function<std::uint64_t(std::size_t)> shown_;
  std::vector<std::string> clients_;
  std::vector<client_processes> processes_;
  std::vector<recorded_session> sessions_;
  std::vector<recorded_call> calls_;
  std::vector<recorded_barrier> barriers_;
  std::set<std::string> barrier_types_;
  std::vector<store_claim> claims_;
  std::uint64_t order_ = 0;
  bool closed_ = false;
  std::shared_ptr<void> life_ = std::make_shared<bool>();
  index_t told_;                // highest index that any client was told
  std::size_t told_first_ = 0;  // the first call that was told `told_`
};

}  // namespace atomix::sim
