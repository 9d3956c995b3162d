// SPDX-License-Identifier: Apache-2.0
/// \file What a machine sees of a command or a query, and what it may do.
#pragma once

#include "resources/machine/answer_limit.hpp"
#include "resources/machine/key_range.hpp"
#include "resources/state/state_version.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/status.h>
#include <google/protobuf/message_lite.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::resources {

/// Names a timer of a machine: unique within it, chosen by the machine.
using timer_key = std::uint64_t;

/// What a command sees and may do. Valid during one call only.
class commit_context {
 public:
  commit_context() = default;
  commit_context(const commit_context&) = delete;
  commit_context& operator=(const commit_context&) = delete;
  virtual ~commit_context() = default;

  /// Log index of what is applied: strictly increasing from one command to the next, so it can
  /// serve as a fencing token. For a timer: the entry whose time fired it.
  [[nodiscard]] virtual index_t index() const = 0;
  /// The log time of what is applied. It is equal on all replicas: use it in place of a clock.
  [[nodiscard]] virtual log_time now() const = 0;
  /// The session that sent the command; none for timers, closings and deletion.
  [[nodiscard]] virtual session_id session() const = 0;
  /// The version of the type that is in force. It may be older than the machine's own.
  [[nodiscard]] virtual type_version version() const { return newest_version; }

  /// Answers the command.
  /// Requires: at most one of `reply` and `fail`, once, and a command to answer (not a timer,
  ///           closing or deletion). Without either the answer is empty. An answer of more than
  ///           `answer_bytes_max` is not sent: the caller learns that the command took effect.
  virtual void reply(const google::protobuf::MessageLite& result) = 0;
  /// Answers with an error. The machine must not have changed its state.
  virtual void fail(const absl::Status& status) = 0;
  /// Whether `reply` or `fail` was called.
  [[nodiscard]] virtual bool has_answer() const { return false; }

  /// Sends one of the machine's `events` to all listeners of this resource: see `atomix::of::on`.
  /// Throws if the machine does not list it, or keeps its listeners itself.
  void publish(const google::protobuf::MessageLite& event) { publish_message(std::nullopt, event); }
  /// Sends one of the machine's `events` to one session. Throws if the machine does not list it.
  void publish(session_id to, const google::protobuf::MessageLite& event) {
    publish_message(to, event);
  }
  /// Implements the two functions above. Without `to`, all listeners get the event.
  virtual void publish_message(
      std::optional<session_id> /*to*/, const google::protobuf::MessageLite& /*event*/) {}
  /// Sends `event` (encoded, see `encode_op`) to a session, after the answer to what caused it.
  /// A session that is gone is ignored: a dead listener never breaks a write. A session that is
  /// sent more than `answer_bytes_max` in one event expires, because it could not receive later
  /// events either.
  virtual void publish(session_id to, std::string event) = 0;

  /// Calls `on_timer(key)` once log time has reached `at`, never before, and never at the present
  /// entry. Replaces the timer `key`.
  virtual void schedule(timer_key key, log_time at) = 0;
  /// Removes the timer `key`. Does nothing if there is none.
  virtual void cancel(timer_key key) = 0;

  /// Wakes the queries that wait for a range with this key. The machine chooses the position, such
  /// as a revision, and the queries get it as `first_touch`.
  virtual void touched(std::string_view /*key*/, std::uint64_t /*position*/) {}
  /// The caller's principal if only per-key rules admit the command; otherwise empty.
  [[nodiscard]] virtual std::string_view tenant() const { return {}; }

  /// Only with `keeps_revisions`: the caller's principal. Empty without TLS.
  [[nodiscard]] virtual std::string_view principal() const { return {}; }
  /// Only with `keeps_revisions`: a number that the caller's session has drawn at random. It is in
  /// the log, so all replicas have the same.
  [[nodiscard]] virtual std::uint64_t session_salt() const { return 0; }
  /// Only with `keeps_revisions`: a new store begins above this revision, unless it is 0.
  [[nodiscard]] virtual std::uint64_t used_revision() const { return 0; }
  /// Only with `keeps_revisions`, in `on_deleted`: raises the `used_revision` of later entries.
  virtual void retire_revisions(std::uint64_t /*highest*/) {}
};

/// What a query sees.
class query_context {
 public:
  query_context() = default;
  query_context(const query_context&) = delete;
  query_context& operator=(const query_context&) = delete;
  virtual ~query_context() = default;

  /// The log time of the state that is read: all timers that are due by then have fired. In an
  /// atomic query it is at most a heartbeat old. On a quiet cluster that costs a log entry.
  [[nodiscard]] virtual log_time now() const = 0;
  /// The session that sent the query.
  [[nodiscard]] virtual session_id session() const = 0;
  /// As in `commit_context`.
  [[nodiscard]] virtual type_version version() const { return newest_version; }
  /// Answers the query. An answer above `answer_bytes_max` becomes `answer_too_large`; fail early
  /// if the size is known, because other calls wait meanwhile.
  virtual void reply(const google::protobuf::MessageLite& result) = 0;
  /// Answers with an error, in place of `reply`.
  virtual void fail(const absl::Status& status) = 0;
  /// Whether `reply` or `fail` was called.
  [[nodiscard]] virtual bool has_answer() const { return false; }

  /// Holds the reply back until a command touches a key of the range, for at most a second. Then
  /// the query is asked once more, and that reply is sent. So always reply, too.
  virtual void wait(const key_range& /*range*/) {}
  /// After a wait, the position of the first touch in its range, or `untouched`. None: the query
  /// has not waited, or the state was replaced meanwhile.
  [[nodiscard]] virtual std::optional<std::uint64_t> first_touch() const { return std::nullopt; }
  /// The `first_touch` of a wait during which its range did not change.
  static constexpr std::uint64_t untouched = ~std::uint64_t{0};
};

}  // namespace atomix::resources
