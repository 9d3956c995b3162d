// SPDX-License-Identifier: Apache-2.0
/// \file The commands and queries of a session that wait for an answer. Each is numbered and
/// encoded once, and kept so that it can be sent again (thesis 6.3).
#pragma once

#include "actors/base/refusal.hpp"
#include "actors/session/session_mailbox.hpp"

#include "net/batch_writer.hpp"
#include "net/wire.pb.h"

#include <deque>
#include <map>
#include <optional>

namespace atomix::actors {

[[nodiscard]] wire::Consistency consistency_to_wire(consistency level);
/// Encodes the call as a `log::Query`.
[[nodiscard]] std::string encode_query(const session_call& call, index_t own_after = {});

template <class Reply>
[[nodiscard]] absl::StatusOr<outcome> take_outcome(const Reply& reply) {
  if (reply.code != 0)
    return error_of_reply(status_from_wire(reply.code, {}).code(), std::string{reply.error});
  return outcome{index_t{reply.index}, std::string{reply.result}};
}

struct answered_query {
  index_t index;
  completion done;
  absl::StatusOr<outcome> result;
};

/// The commands have consecutive numbers, and complete in that order.
class pending_calls {
 public:
  /// The id of a session is the index of its first entry, so the session has seen that index.
  /// No answered command of the client's earlier sessions is later than `own_after`; none: unknown.
  explicit pending_calls(session_id session, index_t own_after = {})
      : session_(session), own_after_(own_after), seen_(session.value()) {}

  /// These two add a call, and also send it unless `out` is null.
  void add_command(
      session_call&& call, std::uint64_t events_seen, std::uint64_t now, net::request_writer* out);
  void add_query(session_call&& call, std::uint64_t now, net::request_writer* out);
  /// Sends all calls again that have no answer, and restarts their timers.
  void resend_all(std::uint64_t now, net::request_writer& out);
  void restart_timers(std::uint64_t now);
  /// Restarts the timers because a large message is under way, behind which the calls may wait. A
  /// call whose reply was overtaken does not: steady traffic would keep it waiting for ever.
  void on_progress(std::uint64_t now);
  /// Resends the commands from `sequence` on. Returns false if that command is already completed.
  [[nodiscard]] bool resend_from(std::uint64_t sequence, net::request_writer& out);

  /// Keeps the reply for `complete_next`. Ignores repeated and unknown replies.
  void on_reply(const net::command_reply& reply, std::uint64_t now);
  /// Removes the query and returns it with its answer. Returns nothing if it is not pending.
  [[nodiscard]] std::optional<answered_query> on_reply(
      const net::query_reply& reply, std::uint64_t now);
  /// Raises the seen index: queries that are sent from now on see this index or a later one.
  void observe(index_t index) { seen_ = std::max(seen_, index); }

  /// The log index of the oldest command's reply; none if that has not arrived.
  [[nodiscard]] std::optional<index_t> next_reply() const;
  /// Completes the oldest command. Requires: there is a `next_reply`.
  void complete_next();

  // At the end of the session, call one of the first two, then `fail_unanswered`.
  void complete_held_replies();
  void discard_held_replies();
  void fail_unanswered(const absl::Status& why);

  [[nodiscard]] std::uint64_t last_completed() const { return last_sequence_ - commands_.size(); }
  [[nodiscard]] index_t seen() const { return seen_; }
  [[nodiscard]] bool has_commands() const { return !commands_.empty(); }
  [[nodiscard]] std::uint64_t first_unanswered() const;
  /// Since when a call has waited without progress; `no_deadline` if none waits.
  [[nodiscard]] std::uint64_t waiting_since_ms() const;
  [[nodiscard]] std::size_t count() const { return commands_.size() + queries_.size(); }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  struct command {
    command(std::uint64_t number, completion&& then) : sequence(number), done(std::move(then)) {}

    std::uint64_t sequence;
    std::string entry;
    completion done;
    bool was_sent = false;  // once sent, it may be applied
    index_t index;          // of the result
    std::optional<absl::StatusOr<outcome>> result;
  };
  struct query {
    std::uint64_t after_sequence = 0;
    consistency level = consistency::atomic;
    std::string content;
    completion done;
  };

  /// An answer may overtake that of an earlier query, but not by seconds.
  struct oldest_query {
    std::uint64_t since_ms = 0;  // progress does not change this
    // The last calls that were made before it had waited for long.
    std::uint64_t last_query = ~std::uint64_t{0};
    std::uint64_t last_sequence = ~std::uint64_t{0};
    bool is_overtaken = false;  // by a call after those
  };

  void restart_query_timer(std::uint64_t now);
  void send(command& c, net::request_writer& out) const;
  /// Sends the substitute if the command was withdrawn meanwhile.
  void send_late(command& c, net::request_writer& out);
  void send(std::uint64_t id, const query& q, net::request_writer& out) const;
  void release_bytes(std::size_t bytes);

  session_id session_;
  index_t own_after_;
  index_t seen_;  // the newest state of the cluster that an answer or event has shown
  std::uint64_t last_sequence_ = 0;
  std::uint64_t last_query_ = 0;
  std::deque<command> commands_;
  std::map<std::uint64_t, query> queries_;
  std::size_t bytes_ = 0;  // the size of all commands and queries
  // When the oldest command or query became the oldest, or was sent again.
  std::uint64_t command_since_ms_ = 0;
  std::uint64_t query_since_ms_ = 0;
  oldest_query oldest_query_;
  // The last command that the answers since the last resend show to be applied.
  std::uint64_t last_answered_ = 0;
};

}  // namespace atomix::actors
