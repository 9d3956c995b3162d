// SPDX-License-Identifier: Apache-2.0
/// \file The sessions of a replica, as the log says (thesis 6.3): live sessions, applied
/// commands, cached replies, unacknowledged events. Pure; owned by the applier.
///
/// Each replica cuts the log into its own batches, and results arrive after the batch that caused
/// them. So no decision here may depend on when `complete` and `publish` are called: the verdicts
/// follow from the entries alone, and replicas are equal whenever all results are in.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/machine/answer_limit.hpp"
#include "resources/state/state.hpp"

#include "raft/base/ids.hpp"
#include "raft/base/queue_level.hpp"
#include "raft/base/shared_bytes.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace atomix::resources {

struct cached_reply {
  std::uint64_t sequence = 0;
  index_t index;
  absl::StatusCode code = absl::StatusCode::kOk;
  std::string error;
  std::string result;
  auto state() { return std::tie(sequence, index, code, error, result); }
};

/// An event for a session. Its number counts from 1 without gaps, and is the same on every replica.
struct session_event {
  std::uint64_t number = 0;
  index_t index;
  std::uint64_t after_sequence = 0;  ///< replies up to this one come first
  std::string resource;
  shared_bytes event;
  /// The session whose command for this resource is at `index`, or 0 if there is no such command.
  /// Absent after a snapshot was loaded: then it may be any session.
  std::optional<session_id> author = {};
  // `after_sequence` is not compared: it depends on acknowledgements, and clients cannot observe
  // it.
  auto state() {
    return std::tuple_cat(
        std::tie(number, index, resource, event), std::tuple{not_compared{after_sequence}});
  }
};

enum class admission : std::uint8_t {
  fresh,      ///< apply it, then `complete`
  duplicate,  ///< applied before: answer with the cached reply
  pending,    ///< applied, its reply not completed yet in this batch: it will come
  forgotten,  ///< applied before, and its reply is acknowledged and dropped
  gap,        ///< does not follow the last command: refused, the client sends again
  unknown_session,
};

struct admitted {
  admission verdict = admission::unknown_session;
  const cached_reply* reply = nullptr;  ///< for `duplicate`; valid until the next change
};

/// Limits per session. They are part of the replicated state, so they are equal on all replicas.
struct session_limits {
  /// Beyond this many cached replies the oldest is dropped, so clients must not have more
  /// outstanding calls.
  std::uint64_t replies_max = 65'536;
  /// A session that exceeds one of these three limits is listed by `overflowed`.
  std::size_t events_max = 100'000;
  std::size_t events_bytes_max = 256U << 20U;
  std::size_t event_bytes_max = answer_bytes_max;

  /// Converts to and from the limits by name, as the log stores them. Missing names keep the
  /// defaults.
  [[nodiscard]] std::map<std::string, std::uint64_t> by_name() const;
  [[nodiscard]] static session_limits from(const std::map<std::string, std::uint64_t>& named);
};

/// What an operator sees of a session.
struct session_facts {
  session_id id;
  std::string_view token;  ///< valid until the table changes
  std::uint64_t timeout_ms = 0;
  log_time end;  ///< when the session expires without a further contact
  bool is_expiring = false;
};

class session_table {
 public:
  static constexpr std::uint64_t timeout_ms_min = 500;
  static constexpr std::uint64_t timeout_ms_max = 3'600'000;

  session_table() = default;
  explicit session_table(const session_limits& limits) : limits_(limits) {}
  /// Applies `limits` from now on.
  void use(const session_limits& limits) { limits_ = limits; }

  /// Moves log time. Returns the sessions that expired at this entry, in order of id; they are
  /// gone.
  [[nodiscard]] std::vector<session_id> advance(log_time now);
  /// A leader started its term: every session gets a full timeout from `now`, so that a leader
  /// change never expires a healthy session. Frequent changes would extend it for ever: see
  /// `overdue`.
  void grant_grace(log_time now);

  /// Opens a session with id `index`, or finds the one that `token` opened and keeps that alive.
  /// Timeouts are clamped. An empty token opens a new session each time.
  session_id open(index_t index, std::string_view token, std::uint64_t timeout_ms, log_time now);
  /// Extends the session, and drops the replies and events that it has seen. Returns false if there
  /// is no such session.
  [[nodiscard]] bool keep_alive(
      session_id id, std::uint64_t replies_seen, std::uint64_t events_seen, log_time now);
  /// Removes the session. Returns false if there is no such session.
  [[nodiscard]] bool close(session_id id);
  /// From now on the session accepts no keep-alives and gets no events; its client should be told
  /// that it has ended. It keeps what it holds until it expires: the client may learn of the end
  /// late, but stops by its own clock before that. False if there is no such session, or it is
  /// already expiring.
  [[nodiscard]] bool let_expire(session_id id);

  /// Decides, for exactly-once semantics, whether to apply command `sequence` in the entry at
  /// `index`. `fresh` counts it as applied. Any command also keeps the session alive.
  [[nodiscard]] admitted admit(session_id id, std::uint64_t sequence, index_t index, log_time now);
  /// Caches the reply of an admitted command; replies may come in any order. Ignored if the reply
  /// is no longer needed.
  void complete(session_id id, cached_reply reply);
  /// Adds an event for `to`; returns false if it is not needed: the session is gone, or has
  /// acknowledged it (another replica was faster, and the acknowledgement is in the same batch).
  /// Also false for an event that is too large to be sent, and for all later ones: a client gets no
  /// events after a gap.
  /// Requires: called in order of index, and at one index in order of resource (timers of several
  ///           resources may fire at one entry): the numbers of events must be the same on every
  ///           replica.
  bool publish(
      session_id to,
      index_t index,
      std::string resource,
      shared_bytes event,
      std::optional<session_id> author = {});
  bool publish(
      session_id to,
      index_t index,
      std::string resource,
      std::string event,
      std::optional<session_id> author = {}) {
    return publish(to, index, std::move(resource), shared_bytes{std::move(event)}, author);
  }
  /// The event published last to session `id`; null if it is acknowledged already, or there is
  /// none.
  [[nodiscard]] const session_event* last_event(session_id id) const;
  /// Sessions that stopped acknowledging their events. When a queue is found full depends on how
  /// this replica batches, so the leader lets them expire through the log.
  [[nodiscard]] std::vector<session_id> overflowed() const;
  /// Sessions that got events since the last call, and whose queues are more than half full. They
  /// should be asked to acknowledge before they overflow.
  [[nodiscard]] std::vector<session_id> take_half_full();

  [[nodiscard]] bool contains(session_id id) const;
  /// Returns all sessions with ids below `limit`, in order.
  [[nodiscard]] std::vector<session_id> below(session_id limit) const;
  /// Returns at most `count` sessions with ids above `first`, in order.
  [[nodiscard]] std::vector<session_facts> after(session_id first, std::size_t count) const;
  /// Whether the session exists and is not expiring, so that more of its commands may come.
  [[nodiscard]] bool is_in_use(session_id id) const;
  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] std::uint64_t timeout_ms(session_id id) const;  ///< 0: no such session
  /// Returns, in order of id, the sessions that would have expired if only the first leader change
  /// since their last contact had extended them. Their clients already consider them expired, so
  /// the leader closes them through the log. Replicas need not agree on this list.
  [[nodiscard]] std::vector<session_id> overdue() const;
  [[nodiscard]] bool is_overdue(session_id id) const;
  /// The sequence number of the last applied command; 0 for none or no such session.
  [[nodiscard]] std::uint64_t last_sequence(session_id id) const;
  /// The number of the last event, acknowledged or not; 0 for none or no such session.
  [[nodiscard]] std::uint64_t events_published(session_id id) const;
  /// Events after `number` that are not acknowledged, in order.
  [[nodiscard]] std::vector<session_event> events_after(session_id id, std::uint64_t number) const;
  /// Maps each session with unacknowledged events to the number of its last one. Unless `own_after`
  /// is none, events after that index count only if `author` may have caused them.
  [[nodiscard]] std::map<session_id, std::uint64_t> unacknowledged(
      session_id author = {}, index_t own_after = {}) const;
  /// Whether the session has acknowledged the event, or has ended.
  [[nodiscard]] bool is_acknowledged(session_id id, std::uint64_t event) const;
  /// Returns a lower bound on the time at which a session next expires or becomes overdue.
  /// `advance` tightens it, and it is always later than the time of the last `advance`.
  [[nodiscard]] std::optional<log_time> next_deadline() const;
  /// Sessions in use, by the token that opened them.
  [[nodiscard]] const auto& by_token() const { return by_token_; }
  [[nodiscard]] std::string_view token_of(session_id id) const;  ///< empty: none
  [[nodiscard]] std::vector<queue_level> queues() const;
  [[nodiscard]] std::uint64_t state_hash() const;
  /// The replicated state: everything but the limits.
  auto state() { return std::tuple_cat(std::tie(sessions_), std::tuple{not_compared{overdue_}}); }
  void on_loaded();

 private:
  struct reply_slot {
    bool completed = false;
    cached_reply reply;  // sequence and index are known from the start
    auto state() { return std::tie(completed, reply); }
  };
  struct session {
    std::string token;
    std::uint64_t timeout_ms = 0;
    log_time deadline;
    log_time due;         // the deadline if only the first grace since the last contact counts
    bool graced = false;  // a grace period was granted since the last contact
    log_time filed;  // its key in `by_deadline_`; never later than the next of `deadline` and `due`
    std::uint64_t last_sequence = 0;
    std::uint64_t events_published = 0;
    std::uint64_t events_seen = 0;     // may run ahead of `events_published` of a slow replica
    std::deque<reply_slot> replies;    // of sequences up to `last_sequence`, without a gap
    std::deque<session_event> events;  // not acknowledged, in order
    std::size_t events_bytes = 0;      // the total size of `events`
    bool gapped = false;               // an event was too large, so no later one is kept
    bool expiring = false;             // nothing keeps it alive any more
    auto state() {
      return std::tuple_cat(
          std::tie(
              token,
              timeout_ms,
              deadline,
              last_sequence,
              events_published,
              events_seen,
              replies,
              events,
              expiring),
          std::tuple{not_compared{due, graced, filed, gapped}});
    }
  };
  using session_map = std::map<session_id, session>;

  [[nodiscard]] const session* find(session_id id) const;
  [[nodiscard]] session* find(session_id id);
  /// Returns the session if it exists and is not expiring, or else null.
  [[nodiscard]] session* find_in_use(session_id id);
  void erase(session_map::iterator found);
  static std::uint64_t replies_forgotten(const session& s) {
    return s.last_sequence - s.replies.size();
  }
  static void extend(session& s, log_time now);
  /// Records a contact with the session's client.
  void touch(session_id id, session& s, log_time now);
  void note_overflow(session_id id, const session& s);

  session_limits limits_;
  session_map sessions_;
  std::map<std::string, session_id, std::less<>> by_token_;
  // Contact moves a deadline at every command; the session's position in this index is corrected
  // only when it reaches the front.
  std::set<std::pair<log_time, session_id>> by_deadline_;
  std::set<session_id> overflowed_;
  std::set<session_id> half_full_;
  std::set<session_id> overdue_;
};

}  // namespace atomix::resources
