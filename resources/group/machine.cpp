// SPDX-License-Identifier: Apache-2.0
#include "resources/group/machine.hpp"

#include "raft/base/limit.hpp"
#include "raft/base/utf8.hpp"

#include <absl/status/status.h>

#include <algorithm>
#include <iterator>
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

absl::Status too_many_messages() {
  return absl::ResourceExhaustedError(
      "The members of the group have not handled the messages before this one: too many wait.");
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

template <class Event>
void machine::publish_to(commit_context& c, session_id to, const Event& event) const {
  if (!to.is_none()) c.publish(to, encode_op<events>(event));
}

// --- Members ---------------------------------------------------------------------------------

void machine::apply(commit_context& c, const proto::Join& op) {
  const std::string id =
      op.has_member() ? op.member() : "member-" + std::to_string(c.index().value());
  if (id.empty() || id.size() > member_id_bytes_max || !is_utf8(id)) {
    return c.fail(absl::InvalidArgumentError(
        "The id of a member must be UTF-8 text of 1 to " + std::to_string(member_id_bytes_max)
        + " bytes."));
  }
  if (own(c, op.handle()) != members_.end())
    return c.fail(absl::FailedPreconditionError("This handle has joined the group already."));
  const auto known = members_.find(id);
  const bool is_taken = known != members_.end() && !known->second.session.is_none()
                        && known->second.joined != index_t{op.joined_before()};
  if (is_taken) {
    return c.fail(absl::FailedPreconditionError(
        "The group has a member '" + id
        + "' whose session is open. If it has crashed, it leaves when its session times out."));
  }
  if (members_bytes_ + id.size() + op.data().size() > bytes_limit(members_bytes_max))
    return c.fail(too_much_data());
  if (known != members_.end()) {
    c.cancel(known->second.joined.value());
    members_bytes_ -= id.size() + known->second.data.size();
  }
  members_bytes_ += id.size() + op.data().size();
  const index_t now = c.index();
  member added{c.session(), op.handle(), op.data(), now, now, op.stays_ms(), op.stays_forever()};
  const auto at = members_.insert_or_assign(id, std::move(added)).first;
  proto::Joined reply;
  reply.set_member(id);
  reply.set_joined(c.index().value());
  c.reply(reply);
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

// The member that is there longest leads, counted from when it joined or resigned.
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
}

// --- Messages --------------------------------------------------------------------------------

std::set<std::string> machine::receivers(const proto::Send& op) {
  std::set<std::string> found;
  if (op.to() == proto::MEMBER) {
    if (members_.contains(op.member())) found.insert(op.member());
    return found;
  }
  for (const auto& [id, one] : members_)
    if (op.to() != proto::NEXT || !one.session.is_none()) found.insert(id);
  if (op.to() != proto::NEXT || found.empty()) return found;
  const auto after = found.upper_bound(last_receiver_);
  last_receiver_ = after == found.end() ? *found.begin() : *after;
  return {last_receiver_};
}

void machine::apply(commit_context& c, const proto::Send& op) {
  const std::size_t bytes = op.topic().size() + op.content().size();
  if (messages_.size() >= count_limit(messages_max)
      || message_bytes_ + bytes > bytes_limit(message_bytes_max))
    return c.fail(too_many_messages());
  const std::set<std::string> to = receivers(op);
  proto::Sent reply;
  reply.set_message(c.index().value());
  reply.set_receivers(to.size());
  c.reply(reply);
  if (to.empty()) return;
  message_bytes_ += bytes;
  messages_.emplace(c.index(), message{c.session(), op.topic(), op.content(), to, {}, bytes});
  for (const std::string& id : to) {
    waiting_[id].insert(c.index());
    if (open_messages(id).contains(c.index())) deliver(c, c.index(), *members_.find(id));
  }
}

std::set<index_t> machine::open_messages(const std::string& id) const {
  const auto all = waiting_.find(id);
  if (all == waiting_.end()) return {};
  const std::size_t count = std::min(all->second.size(), open_messages_max);
  return {all->second.begin(), std::next(all->second.begin(), static_cast<std::ptrdiff_t>(count))};
}

void machine::deliver(commit_context& c, index_t number, const members::value_type& to) {
  if (to.second.session.is_none()) return;
  const message& sent = messages_.at(number);
  proto::Message event;
  event.set_message(number.value());
  event.set_member(to.first);
  event.set_topic(sent.topic);
  event.set_content(sent.content);
  publish_to(c, to.second.session, event);
  c.schedule(number.value(), later(c.now(), repeats_after_ms));
}

void machine::apply(commit_context& c, const proto::Reply& op) {
  const auto found = messages_.find(index_t{op.message()});
  const auto one = members_.find(op.member());
  const bool is_awaited = found != messages_.end() && one != members_.end()
                          && one->second.session == c.session()
                          && found->second.waits_for.contains(op.member());
  if (is_awaited && message_bytes_ + op.content().size() > bytes_limit(message_bytes_max))
    return c.fail(too_many_messages());
  c.reply(answer(is_awaited));
  if (!is_awaited) return;
  const std::set<index_t> before = open_messages(op.member());
  handled(c, found, op.member(), {op.failed(), op.content()});
  for (const index_t each : open_messages(op.member()))
    if (!before.contains(each)) deliver(c, each, *one);
}

void machine::handled(
    commit_context& c, messages::iterator what, const std::string& by, handling how) {
  message& m = what->second;
  m.bytes += how.content.size();
  message_bytes_ += how.content.size();
  m.waits_for.erase(by);
  if (const auto all = waiting_.find(by); all != waiting_.end()) {
    all->second.erase(what->first);
    if (all->second.empty()) waiting_.erase(all);
  }
  m.handled.emplace(by, std::move(how));
  if (!m.waits_for.empty()) return;
  proto::Handled event;
  event.set_message(what->first.value());
  for (const auto& [id, each] : m.handled) {
    auto& added = *event.add_members();
    added.set_member(id);
    added.set_failed(each.failed);
    added.set_content(each.content);
  }
  message_bytes_ -= m.bytes;
  c.cancel(what->first.value());
  publish_to(c, m.sender, event);
  messages_.erase(what);
}

void machine::fail_messages(commit_context& c, const std::string& id) {
  const auto waiting = waiting_.extract(id);
  if (waiting.empty()) return;
  for (const index_t each : waiting.mapped())
    handled(c, messages_.find(each), id, {true, {}});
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
    by_age[one.joined] = {id, one.session.is_none()};
  holder_view view{{}, leader_, term_.value(), members_.size()};
  for (const auto& [joined, one] : by_age)
    view.members.push_back(one);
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

// All that end are out before the next one leads.
void machine::settle(commit_context& c) {
  const std::set<session_id> closed = std::exchange(closed_, {});
  for (auto i = members_.begin(); i != members_.end();) {
    const auto one = i++;
    member& m = one->second;
    if (!closed.contains(m.session)) continue;
    m.session = {};
    if (m.stays_ms == 0 && !m.stays_forever) {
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

// A message was not answered, or a member is away for too long.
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
