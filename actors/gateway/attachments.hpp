// SPDX-License-Identifier: Apache-2.0
/// \file The sessions that are attached to this leader: the order of their commands, and which
/// replies may be sent.
#pragma once

#include "actors/messages/messages.hpp"
#include "actors/rules/replica_setup.hpp"

#include "net/wire.pb.h"

#include <chrono>
#include <deque>
#include <map>
#include <set>
#include <vector>

namespace atomix::actors {

/// One session. It outlives its connection while it has commands in flight, so that they are not
/// proposed again when the client reconnects.
class attachment {
 public:
  enum class order : std::uint8_t { next, repeated, after_new_gap, after_reported_gap };

  /// The session's connection; none while the client is disconnected.
  [[nodiscard]] net::connection_id connection() const { return connection_; }
  [[nodiscard]] std::uint64_t expected() const { return expected_; }
  /// The session's timeout; 0 if it is not known yet.
  [[nodiscard]] std::uint64_t timeout_ms() const { return timeout_ms_; }
  [[nodiscard]] bool receives_events() const { return is_resumed_; }

  /// Compares the sequence number of a command with `expected()`. Reports each gap once.
  [[nodiscard]] order classify(std::uint64_t sequence);
  [[nodiscard]] absl::Status check_command(std::size_t size, const connection_limits& limits) const;
  /// Drops the expected command. Later ones are dropped too, without a report of the gap.
  void drop_command() { is_gap_reported_ = has_dropped_ = true; }
  /// Accepts the expected command. It then waits until it is proposed.
  void add_command(shared_bytes entry);
  /// Sets the entry that closes the session. It is proposed after the commands. It is dropped if
  /// one of them was, and the client then sends both again.
  void add_closing(shared_bytes entry) {
    if (!has_dropped_) closing_ = std::move(entry);
  }

  /// Returns the next command to propose, or null if none waits.
  [[nodiscard]] const shared_bytes* next_waiting() const;
  /// Marks that command as proposed. It takes about `cost` to apply, and `bytes` of the log.
  void mark_proposed(call_cost cost, std::uint64_t bytes);
  /// Whether a command of this kind was applied for this session. Kinds are hashed to bits, so
  /// false positives are possible.
  [[nodiscard]] bool has_tried(call_kind kind) const { return (tried_kinds_ & bit_of(kind)) != 0; }
  [[nodiscard]] shared_bytes take_closing() { return std::exchange(closing_, {}); }
  [[nodiscard]] bool has_proposed() const { return proposed_ != 0; }
  [[nodiscard]] bool has_waiting() const {
    return proposed_ < commands_.size() || !closing_.empty();
  }
  [[nodiscard]] std::chrono::nanoseconds work_in_flight() const { return work_; }
  /// Returns true if the reply is to be sent now. Otherwise it is not needed, or is held until
  /// `resume`.
  [[nodiscard]] bool accept_reply(session_reply& r);

  /// The client has the replies up to `sequence`. The cluster now forgets those, so a repeated
  /// command among them gets no reply. Returns true if that has ended any in flight.
  [[nodiscard]] bool acknowledge(std::uint64_t sequence);

  /// Call this when the applier has sent the events that the client missed. Appends the held
  /// replies to `replies`.
  void resume(std::uint64_t timeout_ms, std::vector<session_reply>& replies);
  /// Holds back all further events and replies.
  void suspend() { is_resumed_ = false; }

  [[nodiscard]] absl::Status check_keep_alive() const;
  void add_keep_alive() { ++keep_alives_; }
  void keep_alive_answered() { keep_alives_ = 0; }
  /// Whether a keep-alive may wait for a batch. The first one may not: the client must learn at
  /// once whether its session is alive. Nor may one that acknowledges events: others may wait for
  /// that, and unacknowledged events use memory.
  [[nodiscard]] bool may_delay_keep_alive(std::uint64_t events_seen);

 private:
  friend class attachments;
  struct command {
    std::size_t size = 0;
    shared_bytes entry;  // kept until it is proposed; the fields below are set then
    std::chrono::nanoseconds work{0};
    std::uint64_t log_bytes = 0;
    std::uint64_t kind_bit = 0;
  };
  [[nodiscard]] static std::uint64_t bit_of(call_kind kind) {
    return std::uint64_t{1} << ((kind + (kind >> 8U)) % 64);
  }
  void complete_upto(std::uint64_t sequence);
  void begin_again_at(std::uint64_t sequence);
  void drop_waiting();

  net::connection_id connection_;
  std::uint64_t attempt_ = 0;     // the client numbers its attempts to attach
  std::uint64_t wanted_ = 0;      // the first reply that the client lacks
  std::uint64_t oldest_ = 0;      // the first command in flight
  std::uint64_t expected_ = 0;    // the next command
  std::deque<command> commands_;  // from `oldest_` up to `expected_`
  std::size_t bytes_ = 0;         // the sum of their sizes
  std::size_t proposed_ = 0;      // how many of them are proposed; the next two fields sum those
  std::chrono::nanoseconds work_{0};
  std::uint64_t log_bytes_ = 0;
  std::uint64_t earlier_bytes_ = 0;  // of commands proposed before the client began again
  std::uint64_t earlier_last_ = 0;   // the last of those commands
  std::uint64_t tried_kinds_ = 0;
  shared_bytes closing_;
  bool is_gap_reported_ = false;
  bool has_dropped_ = false;         // the expected command
  bool is_resumed_ = false;          // can be true only with a connection
  std::vector<session_reply> held_;  // empty while resumed
  std::uint64_t timeout_ms_ = 0;
  unsigned keep_alives_ = 0;       // unanswered keep-alives of this attempt
  bool has_keep_alive_ = false;    // a keep-alive has arrived in this attempt
  std::uint64_t events_seen_ = 0;  // according to the last keep-alive
};

class attachments {
 public:
  /// Attaches a session to the connection. Returns false, and ignores the request, if it is older
  /// than the session's current attempt.
  /// Errors: resource_exhausted – the connection has too many sessions.
  [[nodiscard]] absl::StatusOr<bool> attach(net::connection_id connection, const wire::Attach& r);
  /// Returns null if the session is not attached.
  [[nodiscard]] attachment* find(session_id session);
  /// Null unless the session is attached to this connection.
  [[nodiscard]] attachment* find(session_id session, net::connection_id connection);
  [[nodiscard]] std::map<session_id, net::connection_id> connected() const;
  /// Whether a session on this connection still waits for the events that it has missed.
  [[nodiscard]] bool awaits_events(net::connection_id connection) const;
  [[nodiscard]] bool is_connected(session_id session) const {
    const auto found = by_session_.find(session);
    return found != by_session_.end() && !found->second.connection().is_none();
  }

  struct removed {
    net::connection_id connection;  ///< none: the session had no connection
    std::vector<session_reply> held;
  };
  removed remove(session_id session);
  /// Drops the held replies of the connection: its client asks for them again. Returns the sessions
  /// that have something left to propose.
  std::vector<session_id> disconnect(net::connection_id connection);

  [[nodiscard]] std::vector<queue_level> session_queues(const connection_limits& limits) const;
  [[nodiscard]] queue_level connection_queue() const;
  /// The log bytes of the commands that are proposed and have no reply yet.
  [[nodiscard]] std::uint64_t bytes_in_flight() const;

 private:
  void unlink(session_id session, net::connection_id connection);

  std::map<session_id, attachment> by_session_;
  std::map<net::connection_id, std::set<session_id>> by_connection_;
};

}  // namespace atomix::actors
