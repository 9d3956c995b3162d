// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/group/machine.hpp"

#include "raft/base/utf8.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <map>
#include <vector>

namespace atomix::sim {
namespace {

namespace group_proto = resources::group::proto;
using group_machine = resources::group::machine;

class group_specification final : public specification_with_listeners<
                                      group_specification,
                                      group_machine,
                                      group_proto::Listen,
                                      group_proto::Unlisten,
                                      checker_model::none> {
 public:
  void end_sessions(const std::set<session_id>& sessions) override {
    specification_with_listeners::end_sessions(sessions);
    const std::map<std::string, member> before = members_;
    for (const auto& [id, m] : before) {
      if (!sessions.contains(m.session) && !is_revoked(m.session)) continue;
      members_[id].session = {};
      if (m.stays_ms == 0 && !m.stays_forever) {
        leave(id);
        continue;
      }
      if (!m.stays_forever) members_[id].ends = later(now(), m.stays_ms);
      tell_changed(id);
    }
    elect();
  }
  [[nodiscard]] bool has_grants() const override { return !leader_.empty(); }
  void remove() override {
    for (const auto& [id, m] : members_)
      tell_removed(id, m);
    while (!members_.empty())
      leave(std::string{members_.begin()->first});
    elect();
  }
  [[nodiscard]] std::optional<log_time> next_deadline() const override {
    const auto removal = earliest(members_, [](const auto& each) { return each.second.ends; });
    const auto resend = earliest(messages_, [](const auto& each) { return each.second.repeats; });
    return removal && (!resend || *removal < *resend) ? removal : resend;
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(group_proto::GetMembers{}, group_proto::GetTerm{});
  }

 private:
  friend specification_of;
  using specification_with_listeners::apply;
  using undo = resources::op_list<
      group_proto::Leave,
      group_proto::Resign,
      group_proto::Remove,
      group_proto::Unlisten,
      group_proto::Reply>;
  static constexpr auto yes = yes_or_no<group_proto::Answer>;

  struct member {
    session_id session;  // none: the member is away
    std::uint64_t handle = 0;
    std::string data;
    index_t joined;
    index_t candidate_since;
    std::uint64_t stays_ms = 0;
    bool stays_forever = false;
    std::optional<log_time> ends;     // when a member that is away is removed
    std::uint64_t joined_before = 0;  // recorded since version 1
  };
  struct sent_message {
    session_id sender;
    group_proto::Message content;
    std::map<std::string, std::optional<group_proto::Handling>> members;  // none: not handled yet
    std::optional<log_time> repeats;
  };

  // --- Members
  specified_answer apply(session_id from, const group_proto::Join& m) {
    const std::string id = m.has_member() ? m.member() : absl::StrCat("member-", index().value());
    if (id.empty() || id.size() > group_machine::member_id_bytes_max || !is_utf8(id))
      return refused(absl::StatusCode::kInvalidArgument);
    const bool is_there = members_.contains(id) && !members_[id].session.is_none();
    if (own(from, m) || (is_there && !is_same_client(members_[id], from, m)))
      return refused(absl::StatusCode::kFailedPrecondition);
    const member old = members_[id];
    members_[id] = {
        from, m.handle(), m.data(), index(), index(), m.stays_ms(), m.stays_forever(), {}};
    group_proto::Joined reply;
    if (version() >= 1) {
      members_[id].joined_before = m.joined_before();
      if (m.data().empty() && (old.stays_ms != 0 || old.stays_forever)) {
        members_[id].data = old.data;
        reply.set_kept_data(old.data);
      }
      if (leader_ == id) leader_.clear();
    }
    group_proto::Entered event;
    *event.mutable_member() = told(id);
    tell_listeners(event);
    elect();
    for (const std::uint64_t number : open_messages(id))
      deliver(number, id);
    reply.set_member(id);
    reply.set_joined(index().value());
    if (version() >= 1 && leader_ == id) reply.set_term(term_.value());
    return with(reply);
  }
  /// Whether the join names the existing membership, or repeats in a newer session the join that
  /// made it.
  [[nodiscard]] static bool is_same_client(
      const member& there, session_id from, const group_proto::Join& m) {
    if (m.joined_before() == 0) return false;
    return m.joined_before() == there.joined.value()
           || (m.joined_before() == there.joined_before && from > there.session);
  }
  specified_answer apply(session_id from, const group_proto::Leave& m) {
    const auto id = own(from, m);
    if (!id) return yes(false);
    leave(*id);
    elect();
    return yes(true);
  }
  specified_answer apply(session_id, const group_proto::Remove& m) {
    if (!members_.contains(m.member())) return yes(false);
    tell_removed(m.member(), members_[m.member()]);
    leave(m.member());
    elect();
    return yes(true);
  }
  specified_answer apply(session_id from, const group_proto::Update& m) {
    const auto id = own(from, m);
    if (!id) return yes(false);
    members_[*id].data = m.data();
    tell_changed(*id);
    return yes(true);
  }
  specified_answer apply(session_id from, const group_proto::Resign& m) {
    const auto present = std::ranges::count_if(
        members_, [](const auto& each) { return !each.second.session.is_none(); });
    const auto id = own(from, m);
    if (!id || *id != leader_ || present < 2) return yes(false);
    members_[*id].candidate_since = index();
    elect();
    return yes(true);
  }
  /// Returns the id of the member that joined through this handle.
  template <class Message>
  [[nodiscard]] std::optional<std::string> own(session_id from, const Message& m) const {
    for (const auto& [id, each] : members_)
      if (each.session == from && each.handle == m.handle()) return id;
    return std::nullopt;
  }
  void leave(const std::string& id) {
    group_proto::Left event;
    event.set_member(id);
    event.set_joined(members_[id].joined.value());
    members_.erase(id);
    tell_listeners(event);
    group_proto::Handling failed;
    failed.set_member(id);
    failed.set_failed(true);
    const auto before = messages_;
    for (const auto& [number, each] : before)
      if (each.members.contains(id) && !each.members.at(id)) handle(number, failed);
  }
  void elect() {
    std::string next;
    for (const auto& [id, m] : members_) {
      if (m.session.is_none()) continue;
      if (next.empty() || m.candidate_since < members_[next].candidate_since) next = id;
    }
    if (next == leader_) return;
    leader_ = next;
    if (!next.empty()) term_ = std::max(index(), term_.next());  // terms never repeat
    tell_listeners(term());
    if (version() >= 1) tell_elected();
  }
  void on_upgrade(resources::type_version before) override {
    if (before == 0) tell_elected();
  }
  /// A member that has just joined learns its term from the answer, not from an event.
  void tell_elected() {
    if (leader_.empty() || members_[leader_].joined == index()) return;
    group_proto::Elected event;
    event.set_member(leader_);
    event.set_term(term_.value());
    tell(members_[leader_].session, event);
  }
  void expire() override {
    std::vector<std::pair<log_time, index_t>> over;  // due members and messages
    for (const auto& [id, m] : members_) {
      if (m.ends && *m.ends <= now()) over.emplace_back(*m.ends, m.joined);
    }
    for (const auto& [number, sent] : messages_) {
      if (sent.repeats && *sent.repeats <= now()) over.emplace_back(*sent.repeats, index_t{number});
    }
    std::ranges::sort(over);
    for (const auto& [time, created] : over) {
      if (messages_.contains(created.value())) {
        repeat(created.value());
        continue;
      }
      const index_t joined = created;
      const auto found = std::ranges::find_if(
          members_, [&](const auto& each) { return each.second.joined == joined; });
      if (found != members_.end()) leave(std::string{found->first});
    }
  }

  // --- Messages
  specified_answer apply(session_id from, const group_proto::Send& m) {
    sent_message sent{from, {}, {}, {}};
    sent.content.set_message(index().value());
    sent.content.set_topic(m.topic());
    sent.content.set_content(m.content());
    for (const auto& [id, each] : members_) {
      const bool is_one = m.to() != group_proto::MEMBER || id == m.member();
      if (is_one && (m.to() != group_proto::NEXT || !each.session.is_none())) sent.members[id] = {};
    }
    if (m.to() == group_proto::NEXT && !sent.members.empty()) {
      auto next = sent.members.upper_bound(last_receiver_);
      if (next == sent.members.end()) next = sent.members.begin();
      last_receiver_ = next->first;
      sent.members = {{last_receiver_, std::nullopt}};
    }
    group_proto::Sent reply;
    reply.set_message(index().value());
    reply.set_receivers(sent.members.size());
    if (sent.members.empty()) return with(reply);
    messages_[index().value()] = sent;
    repeat(index().value());
    return with(reply);
  }
  specified_answer apply(session_id from, const group_proto::Reply& m) {
    const auto found = messages_.find(m.message());
    const bool waits = found != messages_.end() && found->second.members.contains(m.member())
                       && !found->second.members[m.member()]
                       && members_[m.member()].session == from;
    if (!waits) return yes(false);
    group_proto::Handling how;
    how.set_member(m.member());
    how.set_failed(m.failed());
    how.set_content(m.content());
    const std::set<std::uint64_t> before = open_messages(m.member());
    handle(m.message(), how);
    for (const std::uint64_t number : open_messages(m.member()))
      if (!before.contains(number)) deliver(number, m.member());
    return yes(true);
  }
  /// Returns the first `open_messages_max` messages that member `id` has yet to handle.
  [[nodiscard]] std::set<std::uint64_t> open_messages(const std::string& id) const {
    std::set<std::uint64_t> found;
    for (const auto& [number, each] : messages_) {
      const auto waits = each.members.find(id);
      const bool is_open = waits != each.members.end() && !waits->second;
      if (is_open && found.size() < group_machine::open_messages_max) found.insert(number);
    }
    return found;
  }
  void repeat(std::uint64_t number) {
    messages_[number].repeats.reset();
    for (const auto& [id, each] : messages_[number].members)
      if (!each && open_messages(id).contains(number)) deliver(number, id);
  }
  void deliver(std::uint64_t number, const std::string& to) {
    if (members_[to].session.is_none()) return;
    group_proto::Message event = messages_[number].content;
    event.set_member(to);
    tell(members_[to].session, event);
    messages_[number].repeats = later(now(), group_machine::repeats_after_ms);
  }
  void handle(std::uint64_t number, const group_proto::Handling& how) {
    sent_message& sent = messages_[number];
    sent.members[how.member()] = how;
    group_proto::Handled event;
    event.set_message(number);
    for (const auto& [id, each] : sent.members) {
      if (!each) return;
      *event.add_members() = *each;
    }
    tell(sent.sender, event);
    messages_.erase(number);
  }

  // --- Queries and events
  [[nodiscard]] specified_answer ask(const group_proto::GetMembers&) const {
    std::map<index_t, std::string> in_order;
    for (const auto& [id, m] : members_)
      in_order[m.joined] = id;
    group_proto::Members reply;
    for (const auto& [joined, id] : in_order)
      *reply.add_members() = told(id);
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const group_proto::GetTerm&) const { return with(term()); }
  [[nodiscard]] group_proto::Member told(const std::string& id) const {
    const member& m = members_.at(id);
    group_proto::Member shown;
    shown.set_member(id);
    shown.set_data(m.data);
    shown.set_joined(m.joined.value());
    shown.set_away(m.session.is_none());
    return shown;
  }
  [[nodiscard]] group_proto::Term term() const {
    group_proto::Term t;
    t.set_term(term_.value());
    t.set_leader(leader_);
    t.set_has_leader(!leader_.empty());
    return t;
  }
  void tell_changed(const std::string& id) {
    group_proto::Changed event;
    *event.mutable_member() = told(id);
    tell_listeners(event);
  }
  void tell_removed(const std::string& id, const member& m) {
    if (m.session.is_none()) return;
    group_proto::Removed event;
    event.set_member(id);
    tell(m.session, event);
  }

  std::map<std::string, member> members_;
  std::string leader_;  // empty: none
  index_t term_;
  // The messages that some member has yet to handle.
  std::map<std::uint64_t, sent_message> messages_;
  std::string last_receiver_;
};

}  // namespace

std::unique_ptr<specification> specify_group() {
  return std::make_unique<group_specification>();
}

}  // namespace atomix::sim
