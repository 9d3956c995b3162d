// SPDX-License-Identifier: Apache-2.0
// The messages of a group, and their answers.
#include "resources/group/machine.hpp"

#include "instrumentation/limit.hpp"
#include "instrumentation/planted.hpp"

#include <absl/status/status.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace atomix::resources::group {
namespace {

absl::Status too_many_messages() {
  return absl::ResourceExhaustedError(
      "The members of the group have not handled the messages before this one: too many wait.");
}

}  // namespace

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
  const std::size_t bytes = op.content().size();
  const bool may_refuse = c.version() < 1 || planted(bug::full_group_refuses_answers);
  if (may_refuse && is_awaited && message_bytes_ + bytes > bytes_limit(message_bytes_max))
    return c.fail(too_many_messages());
  c.reply(yes_or_no_reply<proto::Answer>(is_awaited));
  if (!is_awaited) return;
  const std::set<index_t> before = open_messages(op.member());
  handling how{true, "The member has answered, but the group has no room for so many answers."};
  if (has_room_for_answer(found->second, bytes)) how = {op.failed(), op.content()};
  handled(c, found, op.member(), std::move(how));
  for (const index_t each : open_messages(op.member()))
    if (!before.contains(each)) deliver(c, each, *one);
}

// The last answer to a message is not kept: it goes to the sender with the others.
bool machine::has_room_for_answer(const message& to, std::size_t bytes) const {
  if (bytes == 0) return true;
  const std::size_t answers = to.bytes - to.topic.size() - to.content.size();
  return answers + bytes <= bytes_limit(answers_bytes_max)
         && (to.waits_for.size() == 1 || message_bytes_ + bytes <= bytes_limit(kept_bytes_max));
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

}  // namespace atomix::resources::group
