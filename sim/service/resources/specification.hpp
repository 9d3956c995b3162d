// SPDX-License-Identifier: Apache-2.0
/// \file The sequential specification (Herlihy and Wing 1990) of each resource of the catalog: a
/// second implementation that is as plain as possible, and handles one entry at a time. It shares
/// only the messages with the state machines, so it finds a machine that is wrong in the same way
/// on all replicas.
#pragma once

#include "sim/service/resources/operation_words.hpp"

#include "resources/machine/machine.hpp"

#include "raft/base/ids.hpp"

#include <absl/status/status.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::sim {

struct specified_keys;

struct specified_answer {
  absl::StatusCode code = absl::StatusCode::kOk;
  std::string result;
  bool operator==(const specified_answer&) const = default;
};

struct specified_event {
  session_id to;
  std::string event;
  bool operator==(const specified_event&) const = default;
};

class specification {
 public:
  specification() = default;
  specification(const specification&) = delete;
  specification& operator=(const specification&) = delete;
  virtual ~specification() = default;

  /// Moves to the next log entry, and expires everything that is due by its time.
  /// Requires: `end_sessions` follows if the entry ends sessions, and then `command` or `remove` if
  ///           it has one of these.
  void enter(index_t index, log_time now) {
    index_ = index;
    now_ = now;
    expire();
  }
  virtual void end_sessions(const std::set<session_id>& sessions) = 0;
  /// Call this instead of `end_sessions` for an entry that revokes the right of `revoked` to write.
  void revoke(const std::set<session_id>& ended, std::set<session_id> revoked) {
    revoked_ = std::move(revoked);
    end_sessions(ended);
    revoked_.clear();
  }
  virtual specified_answer command(session_id from, std::string_view operation) = 0;
  virtual void remove() = 0;
  /// Whether a session holds something, so that only a forced deletion succeeds.
  [[nodiscard]] virtual bool has_grants() const { return false; }
  /// Called before each command, with `commit_context::used_revision`.
  virtual void begin_above(std::uint64_t /*used_revision*/) {}
  /// Called before each command, with its principal and whether only rules for some keys admit it.
  virtual void act_for(const std::string& /*principal*/, bool /*is_tenant*/) {}
  /// Called before each command, with `commit_context::session_salt`.
  virtual void offer_salt(std::uint64_t /*salt*/) {}
  /// Returns all revisions of a store; null for other types.
  [[nodiscard]] virtual const specified_keys* keys() const { return nullptr; }
  /// Returns the revision that the deletion of this resource must record as used.
  [[nodiscard]] virtual std::uint64_t retired_revision() const { return 0; }
  /// Sets the initial version of the type. The default is the newest.
  void begin_at(resources::type_version version) { version_ = version; }
  /// Call this instead of `command` for an entry that activates a later version.
  void upgrade_to(resources::type_version version) { on_upgrade(std::exchange(version_, version)); }
  /// Whether the command only undoes an earlier one. Such a command does not create the resource.
  [[nodiscard]] virtual bool is_undo(std::string_view operation) const = 0;
  [[nodiscard]] virtual specified_answer query(std::string_view operation) const = 0;
  /// Whether `result` is also a correct answer. Some queries have several, such as pages that may
  /// end anywhere.
  [[nodiscard]] virtual bool also_allows(
      std::string_view /*query*/, const std::string& /*result*/) const {
    return false;
  }
  /// Whether the resource is temporary and holds nothing, so that it is removed.
  [[nodiscard]] bool is_obsolete() const { return is_temporary_ && holds_nothing(); }
  /// Returns the earliest time at which something expires.
  [[nodiscard]] virtual std::optional<log_time> next_deadline() const { return std::nullopt; }
  /// Returns the first time of day at which something is due, in milliseconds since 1970.
  [[nodiscard]] virtual std::optional<std::uint64_t> awaited_time_of_day() const {
    return std::nullopt;
  }
  /// Call this instead of `command` for an entry that carries the time of day.
  virtual void tell_time_of_day(std::uint64_t /*ms*/) {}
  /// Returns queries whose answers reveal the state.
  [[nodiscard]] virtual std::vector<std::string> state_queries() const = 0;
  /// Returns the events that were published since the last call, in order.
  [[nodiscard]] std::vector<specified_event> take_events() { return std::exchange(events_, {}); }

  // These describe operations for reports and for the history checker. `specification_of` derives
  // them from the messages.
  [[nodiscard]] virtual described_call describe_call(
      bool is_query, std::string_view operation) const = 0;
  [[nodiscard]] virtual described_answer describe_answer(
      bool is_query, std::string_view operation, std::string_view answer) const = 0;
  [[nodiscard]] virtual std::string show_event(std::string_view event) const = 0;
  /// For types whose calls may wait: describes how `event` ends a waiting call.
  [[nodiscard]] virtual described_event describe_event(std::string_view /*event*/) const {
    return {};
  }

 protected:
  [[nodiscard]] index_t index() const { return index_; }
  [[nodiscard]] log_time now() const { return now_; }
  /// Valid during `end_sessions`: whether `session` was revoked, and so gets no further events.
  [[nodiscard]] bool is_revoked(session_id session) const { return revoked_.contains(session); }
  [[nodiscard]] resources::type_version version() const { return version_; }

  void publish(session_id to, std::string event) { events_.push_back({to, std::move(event)}); }

  [[nodiscard]] static specified_answer with(const google::protobuf::MessageLite& reply) {
    return {absl::StatusCode::kOk, reply.SerializeAsString()};
  }
  [[nodiscard]] static specified_answer refused(absl::StatusCode code) { return {code, {}}; }

  template <class Answer>
  [[nodiscard]] static specified_answer yes_or_no(bool so) {
    Answer reply;
    reply.set_yes(so);
    return with(reply);
  }

  void make_temporary() { is_temporary_ = true; }
  /// Makes the resource temporary if `is_asked`. For the types that support this since version 1.
  void make_temporary_if(bool is_asked) { is_temporary_ |= is_asked && version() >= 1; }
  template <class Answer>
  [[nodiscard]] specified_answer prune() {
    if (version() == 0) return refused(absl::StatusCode::kInvalidArgument);
    make_temporary_if(holds_nothing());
    return yes_or_no<Answer>(holds_nothing());
  }

  /// Returns the earliest deadline of `items`. `deadline` is a field or a function that gives an
  /// optional time.
  template <class Items, class Deadline>
  [[nodiscard]] static std::optional<log_time> earliest(const Items& items, Deadline deadline) {
    std::optional<log_time> first;
    for (const auto& item : items) {
      const std::optional<log_time> ends = std::invoke(deadline, item);
      if (ends && (!first || *ends < *first)) first = ends;
    }
    return first;
  }
  /// Returns the items whose `deadline` has passed, ordered by deadline and then by position.
  template <class Item>
  [[nodiscard]] std::vector<Item> due(
      const std::vector<Item>& items, std::optional<log_time> Item::* deadline) const {
    std::vector<Item> found;
    for (const Item& item : items)
      if (item.*deadline && *(item.*deadline) <= now()) found.push_back(item);
    std::ranges::stable_sort(found, {}, deadline);
    return found;
  }

 private:
  [[nodiscard]] virtual bool holds_nothing() const { return false; }
  virtual void expire() {}
  virtual void on_upgrade(resources::type_version /*before*/) {}

  index_t index_;
  log_time now_;
  resources::type_version version_ = resources::newest_version;
  bool is_temporary_ = false;
  std::set<session_id> revoked_;
  std::vector<specified_event> events_;
};

}  // namespace atomix::sim
