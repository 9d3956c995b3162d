// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::group`: members, their leader, and messages between them.
#pragma once

#include "resources/group/group_partitions.hpp"
#include "resources/handle/fenced_grant.hpp"
#include "resources/handle/handle.hpp"
#include "resources/handle/listening.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix {

/// One member of a `group`, as all clients see it.
struct group_member {
  std::string id;        ///< unique within the group
  std::string data;      ///< free-form data for other clients, such as an address
  index_t joined;        ///< grows with each join, even for the same id
  bool is_away = false;  ///< its session has ended, but it stays a member
};

/// The leadership of a `group`.
struct group_term {
  index_t term;                       ///< grows with each leader: a fencing token
  std::optional<std::string> leader;  ///< absent: no member is present
};

/// What a `group_change` reports.
enum class group_change_kind : std::uint8_t {
  joined,   ///< a member joined or came back
  left,     ///< a member left; only its `id` and `joined` are set
  updated,  ///< a member's data changed, or it is away now
  term,     ///< another member leads, or none
};

/// The event of `group::on_change`.
struct group_change {
  group_change_kind kind;              ///< what happened
  index_t index;                       ///< log index of what caused it
  std::optional<group_member> member;  ///< absent for `term`
  std::optional<group_term> term;      ///< only for `term`
};

/// What a member's message handler gets.
struct group_message {
  std::string topic;    ///< chosen by the sender, to tell kinds of messages apart
  std::string content;  ///< the sender's bytes
  index_t number;  ///< grows with each message; a message is delivered again if its answer was lost
};

/// The options of `group::join`.
struct group_membership {
  std::string id = {};  ///< UTF-8, at most 256 bytes; empty: the cluster assigns one
  /// The member's data. All ids and data of a group are limited to 16 MiB. Empty: a member that
  /// comes back keeps its data.
  std::string data = {};
  /// How long it stays a member after its session has ended, in log time; `always`: until it is
  /// removed. It comes back by joining under its id, in any session.
  std::chrono::milliseconds stays{0};
  /// The value of `stays` for a member that never expires.
  static constexpr std::chrono::milliseconds always = std::chrono::milliseconds::max();
  /// Handles a message, in the order of sending, and returns the answer. A message fails if this is
  /// null or throws.
  std::function<absl::StatusOr<std::string>(const group_message&)> on_message = nullptr;
};

/// One member's answer to a message.
struct group_reply {
  std::string member;  ///< the id of the member that answered
  /// The answer. An error if the handler failed, the answer was too large, or the member left
  /// first.
  absl::StatusOr<std::string> content = std::string{};
};

/// A group of processes, with a leader and messages.
/// Members join with a session and leave with it. If the client opens the next session after an
/// outage, they join again by themselves. The longest-standing member leads.
///
/// A handle and its copies represent at most one member. Thread-safe.
class group : public handle {
 public:
  /// Identifies this resource type in the log and in `resource_name::type`.
  static constexpr std::string_view type_name = "group";
  /// Handles a message. The result of its future is the answer.
  using async_handler = std::function<future<std::string>(const group_message&)>;

  /// A handle to the resource `name`, as from `client::get`. Does not create the resource.
  group(const std::shared_ptr<invoker>& session, const std::string& name);

  /// A copy whose queries ask for `level` unless the call says otherwise.
  [[nodiscard]] group with(consistency level) const { return asking(*this, level); }
  /// A copy whose commands are sent only while `grant` is held: see `fenced`.
  [[nodiscard]] group under(const grant_fence& grant) const { return fenced(*this, grant); }

  /// Joins the group, and returns the member as the others see it.
  /// Errors: failed_precondition – a member of that id is there, or this handle has joined already;
  ///         invalid_argument – the id is not valid, or `stays` is negative;
  ///         resource_exhausted – the group has too much data.
  [[nodiscard]] future<group_member> join(group_membership as = {}) const;
  /// Like `join`, with an asynchronous `handler` in place of `as.on_message`. The handler gets the
  /// messages in order, also while earlier ones are unanswered.
  [[nodiscard]] future<group_member> join_with_handler(
      group_membership as, async_handler handler) const;
  /// Leaves the group. Returns false if this handle has not joined. If it fails during an outage,
  /// the member still does not join again.
  [[nodiscard]] future<bool> leave() const;
  /// Replaces the data of this member. Returns false if this handle has not joined.
  [[nodiscard]] future<bool> update(std::string data) const;
  /// Passes the leadership on to the next member. False if this one does not lead, or is alone.
  [[nodiscard]] future<bool> resign() const;
  /// The leadership of this member in `term`. Its `is_held` costs no request, and its `release`
  /// leaves the group. It is lost if this member does not lead in that term.
  /// Requires `version 1 of group`, as `on_lost` does.
  [[nodiscard]] fenced_grant leadership(index_t term) const;
  /// Removes any member; false if there is none of that id.
  [[nodiscard]] future<bool> remove_member(const std::string& id) const;

  /// All members, in the order in which they joined.
  [[nodiscard]] future<std::vector<group_member>> members(freshness level = {}) const;
  /// The member with this id, even if it is away; absent if there is none.
  [[nodiscard]] future<std::optional<group_member>> member(
      const std::string& id, freshness level = {}) const;
  /// The current term, and the id of the member that leads in it.
  [[nodiscard]] future<group_term> leader(freshness level = {}) const;

  /// Calls `listener` after each change, in order. To track the members, read them first, and again
  /// in `on_missed`.
  [[nodiscard]] subscription on_change(std::function<void(const group_change&)> listener) const;
  /// Calls `listener` if this member is removed: by another client, by the deletion of the group,
  /// by the loss of write access, or because another member took its id during an outage.
  [[nodiscard]] listening on_removed(const std::function<void(std::string id)>& listener) const;
  /// Calls `listener` if this member leads and is removed, or its session expires: the client
  /// notices that before the cluster, so there is no other leader yet. It is not called after
  /// `resign` or `leave`. If the last term was lost while there was no listener, `listener` is
  /// called at once, on this thread. It never waits for a running callback.
  /// Requires `version 1 of group`: until an upgraded cluster has it, `listener` is not called.
  [[nodiscard]] listening on_lost(const std::function<void(index_t term)>& listener) const;

  /// Sends to all members, and is ready when each has answered, in the order of their ids. Members
  /// that are away get the message when they are back. The result is empty if there was no member.
  /// Errors: resource_exhausted – 10,000 messages, or 16 MiB, are not handled yet;
  ///         failed_precondition – a callback waits for a member of its own client.
  /// Certainty: unknown if the session ends before; the members get the message anyway.
  [[nodiscard]] future<std::vector<group_reply>> send(
      const std::string& topic, std::string content) const;
  /// Sends to the member `id`. Errors: as `send`; not_found – there is no such member.
  [[nodiscard]] future<group_reply> send_to(
      const std::string& id, const std::string& topic, std::string content) const;
  /// Sends to one of the present members, round robin. Errors: as `send_to`.
  [[nodiscard]] future<group_reply> send_to_next(
      const std::string& topic, std::string content) const;
  /// Sends to all members without waiting for answers. Returns the number of recipients once the
  /// cluster has the message.
  [[nodiscard]] future<std::uint64_t> post(const std::string& topic, std::string content) const;

 private:
  friend struct resources::handle_access;
  struct presence;
  struct sent_messages;
  [[nodiscard]] future<std::vector<group_reply>> send_and_wait(
      std::string operation, std::function<bool(const std::string&)> is_receiver) const;
  [[nodiscard]] future<group_reply> send_to_one(std::string operation, const std::string& id) const;
  /// Joins unless this handle has, and waits until it leads. Cancelling ends only the wait.
  [[nodiscard]] future<fenced_grant> win(group_membership as) const;
  /// `leave`, which waits instead of failing while too many calls are under way.
  [[nodiscard]] future<bool> leave_with_retry() const;

  std::shared_ptr<presence> presence_;
  std::shared_ptr<sent_messages> sent_;
};

}  // namespace atomix
