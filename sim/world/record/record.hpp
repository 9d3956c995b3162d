// SPDX-License-Identifier: Apache-2.0
/// \file What is known about one simulated run, as plain data: the simulator fills it in while it
/// runs, the report is a function of it. Nothing here knows how it will be drawn.
#pragma once

#include "sim/checker/history/history.hpp"
#include "sim/world/engine/time.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace atomix::sim {

enum class message_fate : std::uint8_t {
  arrived,
  swallowed,  ///< by a partition, or by a host without power
  lost,
  corrupted,  ///< altered on the way; the receiver's check noticed
  repeated,   ///< arrived, and was not the first copy
  unread,     ///< the receiver was gone
};

/// A replica, a client or a user's node. Others refer to it by its position in `run_record::lanes`.
struct lane {
  std::string name;  ///< "n1", "c2", "server3"
  bool replica = true;
  bool node = false;
};

/// What a replica or a node was during [from, to).
struct role_span {
  std::size_t lane = 0;
  sim_time from = 0;
  sim_time to = 0;
  std::string role;  ///< leader, candidate, pre-candidate, follower, up (a node), down or paused
  std::uint64_t term = 0;
  std::string tags = {};  ///< of a node
};

struct message_arrow {
  std::size_t from = 0;  ///< lane
  std::size_t to = 0;    ///< lane
  sim_time sent = 0;
  sim_time arrived = 0;  ///< if it did not arrive: when it was dropped, or 0
  message_fate fate = message_fate::arrived;
  std::string label;
};

struct disk_mark {
  std::size_t lane = 0;
  sim_time from = 0;
  sim_time to = 0;
  std::string what;  ///< write, sync, failed, lost or torn
  std::string label;
};

struct fault_band {
  std::string kind;
  sim_time from = 0;
  sim_time to = 0;
  std::vector<std::size_t> lanes;  ///< the lanes that it concerns; empty: all
  std::string label;               ///< follows their names, as in "receives nothing"
};

/// How far a lane's clock is from virtual time, from this moment to its next point.
struct clock_point {
  std::size_t lane = 0;
  sim_time at = 0;
  std::int64_t offset_ns = 0;
};

/// One call: the operation that models check, and what the report adds to it.
struct call_bar {
  /// `process` is a number, and `key` is a text that names the object: "register 1". `call` and
  /// `ret` order only what happens at one moment. A call that ended with an unknown outcome has a
  /// `return_time_ns`; one that is still open has none.
  checker::operation op;
  std::string caller;       ///< the name of its lane
  bool has_result = false;  ///< false: the answer says only that the call took effect
  std::string error = {};   ///< what the caller was told if not ok
  /// The object's initial value, if it is not the model's default.
  std::optional<checker::value> initial = {};
  std::optional<std::uint64_t> order = {};  ///< place in the linearization of its object
  bool impossible = false;                  ///< no order of calls explains this one
  std::string why = {};                     ///< one sentence that says why it is impossible
  std::optional<std::size_t> proof = {};    ///< if impossible: the call that it contradicts
  /// Not a real call, but the effect of a session's end; only in the history.
  bool implied = false;
  std::string label = {};  ///< what the sentences of an anomaly call it, such as "T1"
  std::string edge = {};   ///< in a cycle: its dependency on `proof`, such as "rw"

  [[nodiscard]] const std::string& object() const { return *op.key->as<std::string>(); }
  [[nodiscard]] bool is_ok() const { return op.known == checker::certainty::ok; }
  [[nodiscard]] bool is_open() const { return op.return_time_ns == checker::operation::no_time; }
  [[nodiscard]] sim_time began() const { return static_cast<sim_time>(op.call_time_ns); }
  /// When the call ended; if it is open, when it began.
  [[nodiscard]] sim_time ended() const {
    return static_cast<sim_time>(std::max(op.call_time_ns, op.return_time_ns));
  }
  /// Ends the call. `position` orders the ends and calls of one moment.
  void end(checker::certainty known, sim_time at, std::size_t position) {
    op.known = known;
    op.return_time_ns = static_cast<std::int64_t>(std::max(at, began()));
    op.ret = known == checker::certainty::unknown ? checker::operation::never : position;
  }
};

struct log_line {
  std::size_t lane = 0;  ///< beyond the last lane: the world
  sim_time at = 0;
  std::string kind;
  std::string text;
};

/// An entry of the replicated log. Entries of different terms at one index are rows of their own.
struct log_entry {
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  std::string text;
  // These three are indexed by lane, and may be shorter than the list of lanes.
  std::vector<std::optional<sim_time>> saved;      ///< when each lane saved this entry
  std::vector<std::optional<sim_time>> replaced;   ///< when it was replaced there
  std::vector<std::optional<sim_time>> committed;  ///< when each lane learned that it is committed
};

struct reported_violation {
  std::string check;     ///< short and stable: "election safety"
  std::string sentence;  ///< what was seen, for a reader who does not know the code
  std::string where;     ///< node, client or resource
  sim_time at = 0;
};

struct run_record {
  std::uint64_t seed = 0;
  std::string title;
  std::string command;  ///< repeats the run
  std::string build;
  std::uint64_t trace_hash = 0;
  bool valid = true;
  sim_duration duration = 0;
  std::vector<reported_violation> findings;
  std::vector<lane> lanes;  ///< replicas first
  std::vector<role_span> roles;
  std::vector<message_arrow> messages;
  std::vector<disk_mark> disk;
  std::vector<fault_band> faults;
  std::optional<sim_time> calm_from;  ///< when all faults ended, except permanent ones
  std::vector<clock_point> clocks;
  std::vector<call_bar> calls;
  std::vector<log_line> log;
  std::vector<log_entry> entries;
  std::string plan;                               ///< the fault plan as text
  std::map<std::string, std::string> statistics;  ///< name to value, both as they are shown
  std::string planted;                            ///< a description of the bug that was planted
  std::string repro;                              ///< JSON, may be empty
  std::string repro_size;                         ///< "3 replicas, 1 client, 2 faults"
  std::string repro_report;           ///< relative path of the report of the repro, if any
  std::vector<std::string> left_out;  ///< what was too much to keep: "the first 90 messages"
  /// Calls that begin before `calls_shown_from` or after `calls_shown_until` appear only in the
  /// history.
  sim_time calls_shown_from = 0;
  sim_time calls_shown_until = ~sim_time{0};
  bool is_of_history =
      false;  ///< it shows a file: there is no seed, and nothing but calls and faults
};

}  // namespace atomix::sim
