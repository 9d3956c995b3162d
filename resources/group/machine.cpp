// SPDX-License-Identifier: Apache-2.0
#include "resources/group/machine.hpp"

#include "instrumentation/limit.hpp"
#include "raft/base/utf8.hpp"

#include <absl/status/status.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace atomix::resources::group {
namespace {

constexpr auto answer = yes_or_no_reply<proto::Answer>;

absl::Status too_much_data() {
  return absl::ResourceExhaustedError(
      "The ids and data of the group's members would have more than "
      + std::to_string(machine::members_bytes_max >> 20U) + " MiB.");
}

}  // namespace

proto::Member machine::to_proto(const members::value_type& one) {
  proto::Member m;
  m.set_member(one.first);
  m.set_data(one.second.data);
  m.set_joined(one.second.joined.value());
  m.set_away(one.second.session.is_none());
  return m;
}

proto::Term machine::term() const {
  proto::Term t;
  t.set_term(term_.value());
  t.set_leader(leader_);
  t.set_has_leader(!leader_.empty());
  return t;
}

// --- Members ---------------------------------------------------------------------------------

void machine::apply(commit_context& c, const proto::Join& op) {
  const std::string id =
      op.has_member() ? op.member() : "member-" + std::to_string(c.index().value());
  if (id.empty() || id.size() > member_id_bytes_max || !is_utf8(id)) {
    return c.fail(
        absl::InvalidArgumentError(
            "The id of a member must be UTF-8 text of 1 to " + std::to_string(member_id_bytes_max)
            + " bytes."));
  }
  if (own(c, op.handle()) != members_.end())
    return c.fail(absl::FailedPreconditionError("This handle has joined the group already."));
  const auto known = members_.find(id);
  const member* const old = known == members_.end() ? nullptr : &known->second;
  if (old != nullptr && !may_replace(c, op, *old)) {
    return c.fail(
        absl::FailedPreconditionError(
            "The group has a member '" + id
            + "' whose session is open. If it has crashed, it leaves when its session times out."));
  }
  const bool comes_back = old != nullptr && c.version() >= 1;
  proto::Joined reply;
  if (comes_back && op.data().empty() && old->stays()) reply.set_kept_data(old->data);
  const std::string& data = op.data().empty() ? reply.kept_data() : op.data();
  const std::size_t freed = comes_back ? id.size() + old->data.size() : 0;
  if (members_bytes_ - freed + id.size() + data.size() > bytes_limit(members_bytes_max))
    return c.fail(too_much_data());
  // The member's leadership ended with its last session, so leading again needs a new term.
  if (comes_back && id == leader_) leader_.clear();
  const index_t now = c.index();
  const index_t before{op.joined_before()};
  add(c, id, {c.session(), op.handle(), data, now, now, op.stays_ms(), op.stays_forever(), before});
  reply.set_member(id);
  reply.set_joined(now.value());
  if (c.version() >= 1 && id == leader_) reply.set_term(term_.value());
  c.reply(reply);
}

bool machine::may_replace(const commit_context& c, const proto::Join& op, const member& known) {
  const index_t before{op.joined_before()};
  if (known.session.is_none() || known.joined == before) return true;
  if (c.version() < 1) return false;
  // The client did not get the answer to its last join. A late join of an older session loses.
  return !before.is_none() && known.joined_before == before && known.session < c.session();
}

void machine::add(commit_context& c, const std::string& id, member added) {
  if (const auto known = members_.find(id); known != members_.end()) {
    c.cancel(known->second.joined.value());
    members_bytes_ -= id.size() + known->second.data.size();
  }
  members_bytes_ += id.size() + added.data.size();
  const auto at = members_.insert_or_assign(id, std::move(added)).first;
  proto::Entered event;
  *event.mutable_member() = to_proto(*at);
  listeners_.publish(c, event);
  elect(c);
  for (const index_t each : open_messages(id))
    deliver(c, each, *at);
}

void machine::apply(commit_context& c, const proto::Leave& op) {
  const auto one = own(c, op.handle());
  c.reply(answer(one != members_.end()));
  if (one == members_.end()) return;
  remove(c, one);
  elect(c);
}

void machine::apply(commit_context& c, const proto::Remove& op) {
  const auto one = members_.find(op.member());
  c.reply(answer(one != members_.end()));
  if (one == members_.end()) return;
  proto::Removed event;
  event.set_member(one->first);
  publish_to(c, one->second.session, event);
  remove(c, one);
  elect(c);
}

void machine::apply(commit_context& c, const proto::Update& op) {
  const auto one = own(c, op.handle());
  if (one != members_.end() && members_bytes_ + op.data().size() > bytes_limit(members_bytes_max))
    return c.fail(too_much_data());
  c.reply(answer(one != members_.end()));
  if (one == members_.end()) return;
  members_bytes_ += op.data().size();
  members_bytes_ -= one->second.data.size();
  one->second.data = op.data();
  proto::Changed event;
  *event.mutable_member() = to_proto(*one);
  listeners_.publish(c, event);
}

void machine::apply(commit_context& c, const proto::Resign& op) {
  const auto one = own(c, op.handle());
  const auto present = std::count_if(members_.begin(), members_.end(), [](const auto& each) {
    return !each.second.session.is_none();
  });
  const bool passes_on = one != members_.end() && one->first == leader_ && present > 1;
  c.reply(answer(passes_on));
  if (!passes_on) return;
  one->second.stands = c.index();
  elect(c);
}

machine::members::iterator machine::own(const commit_context& c, std::uint64_t handle) {
  return std::find_if(members_.begin(), members_.end(), [&](const auto& each) {
    return each.second.session == c.session() && each.second.handle == handle;
  });
}

void machine::remove(commit_context& c, members::iterator one) {
  proto::Left event;
  event.set_member(one->first);
  event.set_joined(one->second.joined.value());
  c.cancel(one->second.joined.value());
  members_bytes_ -= one->first.size() + one->second.data.size();
  members_.erase(one);
  listeners_.publish(c, event);
  fail_messages(c, event.member());
}

// The longest-standing member leads, counted from when it joined or resigned.
void machine::elect(commit_context& c) {
  const std::string* first = nullptr;
  index_t since;
  for (const auto& [id, one] : members_) {
    if (one.session.is_none() || (first != nullptr && one.stands > since)) continue;
    first = &id;
    since = one.stands;
  }
  const std::string next = first == nullptr ? "" : *first;
  if (next == leader_) return;
  leader_ = next;
  if (!leader_.empty()) term_ = std::max(c.index(), term_.next());
  listeners_.publish(c, term());
  tell_leader(c);
}

void machine::tell_leader(commit_context& c) const {
  const auto one = members_.find(leader_);
  if (c.version() < 1 || one == members_.end() || one->second.joined == c.index()) return;
  proto::Elected event;
  event.set_member(leader_);
  event.set_term(term_.value());
  publish_to(c, one->second.session, event);
}

// --- Queries ---------------------------------------------------------------------------------

void machine::query(query_context& c, const proto::GetMembers&) const {
  std::vector<members::const_iterator> all;
  for (auto i = members_.begin(); i != members_.end(); ++i)
    all.push_back(i);
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) {
    return a->second.joined < b->second.joined;
  });
  proto::Members reply;
  for (const auto& one : all)
    *reply.add_members() = to_proto(*one);
  c.reply(reply);
}

std::optional<holder_view> machine::holder() const {
  if (members_.empty()) return std::nullopt;
  std::map<index_t, holder_view::member> by_age;
  for (const auto& [id, one] : members_)
    by_age[one.joined] = {id, one.session.is_none(), one.session};
  holder_view view{{}, leader_, term_.value(), members_.size()};
  for (const auto& [joined, one] : by_age) {
    view.members.push_back(one);
    if (one.name == leader_) view.session = one.session;
  }
  return view;
}

void machine::query(query_context& c, const proto::GetTerm&) const {
  c.reply(term());
}

void machine::on_loaded() {
  members_bytes_ = message_bytes_ = 0;
  for (const auto& [id, one] : members_)
    members_bytes_ += id.size() + one.data.size();
  waiting_.clear();
  for (const auto& [index, m] : messages_) {
    message_bytes_ += m.bytes;
    for (const std::string& id : m.waits_for)
      waiting_[id].insert(index);
  }
}

// --- Ends ------------------------------------------------------------------------------------

void machine::on_session_closed(commit_context&, session_id session) {
  listeners_.drop(session);
  closed_.insert(session);
}

// Removes the members of all closed sessions before the next leader is elected.
void machine::settle(commit_context& c) {
  const std::set<session_id> closed = std::exchange(closed_, {});
  for (auto i = members_.begin(); i != members_.end();) {
    const auto one = i++;
    member& m = one->second;
    if (!closed.contains(m.session)) continue;
    m.session = {};
    if (!m.stays()) {
      remove(c, one);
      continue;
    }
    if (!m.stays_forever) c.schedule(m.joined.value(), later(c.now(), m.stays_ms));
    proto::Changed event;
    *event.mutable_member() = to_proto(*one);
    listeners_.publish(c, event);
  }
  elect(c);
}

void machine::on_deleted(commit_context& c) {
  for (const auto& [id, one] : members_) {
    proto::Removed event;
    event.set_member(id);
    publish_to(c, one.session, event);
  }
  while (!members_.empty())
    remove(c, members_.begin());
  elect(c);
}

// A timer means that a message was not answered, or that a member has been away for too long.
void machine::on_timer(commit_context& c, timer_key key) {
  const index_t number{key};
  if (const auto what = messages_.find(number); what != messages_.end()) {
    for (const std::string& id : what->second.waits_for)
      if (open_messages(id).contains(number)) deliver(c, number, *members_.find(id));
    return;
  }
  const auto one = std::find_if(members_.begin(), members_.end(), [key](const auto& each) {
    return each.second.joined.value() == key;
  });
  if (one != members_.end()) remove(c, one);
}

}  // namespace atomix::resources::group
