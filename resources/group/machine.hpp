// SPDX-License-Identifier: Apache-2.0
/// \file The machine behind `atomix::group`: members with their data, the longest-standing one as
/// the leader, and messages that members have yet to handle.
///
/// Invariants: a member is away if, and only if, it has no session; the leader is not away (except
/// between a session's closing and `settle`); a message waits for members of the group only.
///
/// Version 1 adds no operation. group.proto says what it corrects.
#pragma once

#include "resources/group/group.pb.h"
#include "resources/machine/listeners.hpp"
#include "resources/machine/machine.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

namespace atomix::resources::group {

class machine {
 public:
  static constexpr std::string_view type_name = "group";
  static constexpr unsigned version = 1;
  using commands = op_list<
      proto::Join,
      proto::Leave,
      proto::Update,
      proto::Resign,
      proto::Remove,
      proto::Listen,
      proto::Unlisten,
      proto::Send,
      proto::Reply>;
  using read_commands = op_list<proto::Listen, proto::Unlisten, proto::Leave, proto::Resign>;
  using undo = op_list<proto::Leave, proto::Resign, proto::Remove, proto::Unlisten, proto::Reply>;
  using queries = op_list<proto::GetMembers, proto::GetTerm>;
  using events = op_list<
      proto::Entered,
      proto::Changed,
      proto::Left,
      proto::Term,
      proto::Removed,
      proto::Message,
      proto::Handled,
      proto::Elected>;
  /// The limits of a group. Commands that exceed them are refused.
  static constexpr std::size_t member_id_bytes_max = 256;
  static constexpr std::size_t members_bytes_max = 16U << 20U;  ///< the ids and data of all members
  /// An unanswered message is sent again after this time, because an answer may get lost.
  static constexpr std::uint64_t repeats_after_ms = 5'000;
  /// A member is sent this many messages at once, and the next one with each answer. More could
  /// overflow a session that has just been opened.
  static constexpr std::size_t open_messages_max = 2;
  static constexpr std::size_t messages_max = 10'000;  ///< unhandled messages
  static constexpr std::size_t message_bytes_max = 16U << 20U;
  /// Answers are kept until all members have answered, and then make one event.
  static constexpr std::size_t answers_bytes_max = 24U << 20U;  ///< for the answers to one message
  static constexpr std::size_t kept_bytes_max = 64U << 20U;     ///< of all messages and answers

  void apply(commit_context& c, const proto::Join& op);
  void apply(commit_context& c, const proto::Leave& op);
  void apply(commit_context& c, const proto::Update& op);
  void apply(commit_context& c, const proto::Resign& op);
  void apply(commit_context& c, const proto::Remove& op);
  void apply(commit_context& c, const proto::Listen& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Unlisten& op) { listeners_.apply(c, op); }
  void apply(commit_context& c, const proto::Send& op);
  void apply(commit_context& c, const proto::Reply& op);
  void query(query_context& c, const proto::GetMembers& op) const;
  void query(query_context& c, const proto::GetTerm& op) const;
  [[nodiscard]] std::optional<holder_view> holder() const;
  [[nodiscard]] bool has_grants() const { return !leader_.empty(); }
  void on_session_closed(commit_context& c, session_id session);
  void on_revoked(commit_context& /*c*/, session_id session) { closed_.insert(session); }
  void settle(commit_context& c);
  void on_deleted(commit_context& c);
  void on_timer(commit_context& c, timer_key key);
  void on_upgrade(commit_context& c) const { tell_leader(c); }
  void on_loaded();
  auto state() { return std::tie(members_, leader_, term_, messages_, last_receiver_, listeners_); }

 private:
  struct member {
    session_id session;  // none: the member is away
    std::uint64_t handle = 0;
    std::string data;
    index_t joined;
    index_t stands;  // since when it is a candidate for the leadership
    std::uint64_t stays_ms = 0;
    bool stays_forever = false;
    index_t joined_before;  // as its `Join` said
    [[nodiscard]] bool stays() const { return stays_ms != 0 || stays_forever; }
    auto state() {
      return fields(
          session, handle, data, joined, stands, stays_ms, stays_forever, since<1>(joined_before));
    }
  };
  struct handling {
    bool failed = false;
    std::string content;
    auto state() { return std::tie(failed, content); }
  };
  struct message {
    session_id sender;
    std::string topic;
    std::string content;
    std::set<std::string> waits_for;
    std::map<std::string, handling> handled;
    std::size_t bytes = 0;  // the size of the content and the answers
    auto state() { return std::tie(sender, topic, content, waits_for, handled, bytes); }
  };
  using members = std::map<std::string, member, std::less<>>;
  using messages = std::map<index_t, message>;

  [[nodiscard]] static proto::Member to_proto(const members::value_type& one);
  [[nodiscard]] proto::Term term() const;
  template <class Event>
  void publish_to(commit_context& c, session_id to, const Event& event) const {
    if (!to.is_none()) c.publish(to, encode_op<events>(event));
  }

  /// Returns the member that joined through this handle of the calling session, or `end()`.
  [[nodiscard]] members::iterator own(const commit_context& c, std::uint64_t handle);
  [[nodiscard]] static bool may_replace(
      const commit_context& c, const proto::Join& op, const member& known);
  void add(commit_context& c, const std::string& id, member added);
  void remove(commit_context& c, members::iterator one);
  void elect(commit_context& c);
  void tell_leader(commit_context& c) const;
  [[nodiscard]] std::set<std::string> receivers(const proto::Send& op);
  /// Returns the waiting messages that the member `id` may answer now.
  [[nodiscard]] std::set<index_t> open_messages(const std::string& id) const;
  void deliver(commit_context& c, index_t number, const members::value_type& to);
  [[nodiscard]] bool has_room_for_answer(const message& to, std::size_t bytes) const;
  void handled(commit_context& c, messages::iterator what, const std::string& by, handling how);
  void fail_messages(commit_context& c, const std::string& id);

  members members_;
  std::string leader_;         // empty: none
  index_t term_;               // of the current leader, or else of the last one
  messages messages_;          // the messages that members have yet to handle
  std::string last_receiver_;  // who got the last round-robin message
  // Derived from the other fields.
  std::size_t members_bytes_ = 0;
  std::size_t message_bytes_ = 0;
  std::map<std::string, std::set<index_t>> waiting_;  // messages by member
  typed_listeners<events, proto::Listen, proto::Unlisten> listeners_;
  std::set<session_id> closed_;  // sessions closed at this entry, until `settle`
};

}  // namespace atomix::resources::group
