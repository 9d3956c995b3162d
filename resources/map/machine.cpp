// SPDX-License-Identifier: Apache-2.0
#include "resources/map/machine.hpp"

#include "resources/machine/list_part.hpp"

#include "instrumentation/limit.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <iterator>

namespace atomix::resources::map {
namespace {

proto::Found found(const std::string& value) {
  proto::Found reply;
  reply.set_value(value);
  return reply;
}

constexpr auto answer = yes_or_no_reply<proto::Answer>;

}  // namespace

void machine::apply(commit_context& c, const proto::Put& op) {
  const auto at = entries_.lower_bound(op.key());
  const bool present = at != entries_.end() && at->first == op.key();
  if (op.return_previous()) c.reply(present ? found(at->second.value) : proto::Found{});
  if (present) return overwrite(c, at, {op.value(), op.ttl_ms()});
  insert(c, at, op.key(), {op.value(), op.ttl_ms()});
}

void machine::apply(commit_context& c, const proto::PutIfAbsent& op) {
  const auto at = entries_.lower_bound(op.key());
  if (at != entries_.end() && at->first == op.key()) return c.reply(found(at->second.value));
  c.reply(proto::Found{});
  insert(c, at, op.key(), {op.value(), op.ttl_ms()});
}

void machine::apply(commit_context& c, const proto::Remove& op) {
  const auto at = entries_.find(op.key());
  if (at == entries_.end()) return c.reply(proto::Found{});
  c.reply(found(at->second.value));
  erase(c, at, false);
}

void machine::apply(commit_context& c, const proto::RemoveIf& op) {
  const auto at = entries_.find(op.key());
  const bool matches = at != entries_.end() && at->second.value == op.value();
  c.reply(answer(matches));
  if (matches) erase(c, at, false);
}

void machine::apply(commit_context& c, const proto::Replace& op) {
  const auto at = entries_.find(op.key());
  if (at == entries_.end()) return c.reply(proto::Found{});
  c.reply(found(at->second.value));
  overwrite(c, at, {op.value(), op.ttl_ms()});
}

void machine::apply(commit_context& c, const proto::ReplaceIf& op) {
  const auto at = entries_.find(op.key());
  const bool matches = at != entries_.end() && at->second.value == op.expect();
  c.reply(answer(matches));
  if (matches) overwrite(c, at, {op.update(), op.ttl_ms()});
}

void machine::apply(commit_context& c, const proto::Clear&) {
  if (entries_.empty()) return;
  proto::Cleared event;
  event.set_entries(entries_.size());
  expiring_.stop_all(c);
  entries_.clear();
  interest_.publish_to_all(c, encode_op<events>(event));
}

void machine::apply(commit_context& c, const proto::Listen& op) {
  if (op.has_key()) return interest_.add(op.key(), c.session(), op.listener());
  interest_.add_all(c.session(), op.listener());
}

void machine::apply(commit_context& c, const proto::Unlisten& op) {
  if (op.has_key()) return interest_.remove(op.key(), c.session(), op.listener());
  interest_.remove_all(c.session(), op.listener());
  followers_.erase({c.session(), op.listener()});
}

void machine::apply(commit_context& c, const proto::Follow& op) {
  interest_.add_all(c.session(), op.listener());
  followers_.emplace(c.session(), op.listener());
}

void machine::query(query_context& c, const proto::Get& op) const {
  const auto at = entries_.find(op.key());
  c.reply(at == entries_.end() ? proto::Found{} : found(at->second.value));
}

void machine::query(query_context& c, const proto::ContainsKey& op) const {
  c.reply(answer(entries_.contains(op.key())));
}

void machine::query(query_context& c, const proto::ContainsValue& op) const {
  note_visits(entries_.size());
  for (const auto& [key, content] : entries_)
    if (content.value == op.value()) return c.reply(answer(true));
  c.reply(answer(false));
}

void machine::query(query_context& c, const proto::GetSize&) const {
  proto::Size reply;
  reply.set_entries(entries_.size());
  c.reply(reply);
}

void machine::query(query_context& c, const proto::Scan& op) const {
  proto::Scanned reply;
  const auto bytes_of = [&op](const auto& each) {
    return (op.keys() ? each.first.size() : 0) + (op.values() ? each.second.value.size() : 0);
  };
  auto at = op.has_after() ? entries_.upper_bound(op.after()) : entries_.begin();
  const auto end =
      end_of_part(at, entries_.end(), op.limit(), bytes_limit(answer_bytes_max), bytes_of);
  if (!end.ok()) return c.fail(end.status());
  for (; at != *end; ++at) {
    if (op.keys()) reply.add_keys(at->first);
    if (op.values()) reply.add_values(at->second.value);
  }
  reply.set_more(at != entries_.end());
  c.reply(reply);
}

void machine::on_session_closed(commit_context&, session_id session) {
  interest_.drop(session);
  std::erase_if(followers_, [session](const auto& each) { return each.first == session; });
}

void machine::on_deleted(commit_context& c) {
  apply(c, proto::Clear{});
  for (const auto& [session, listener] : followers_) {
    proto::Dismissed event;
    event.set_listener(listener);
    c.publish(session, encode_op<events>(event));
  }
}

void machine::on_timer(commit_context& c, timer_key key) {
  sometimes(probe::map_entry_expires);
  const auto at = entries_.find(expiring_.take(key));
  ATOMIX_CHECK(at != entries_.end(), "what expires in a map is in it");
  entries_.change(at).timer = 0;
  erase(c, at, true);
}

void machine::insert(
    commit_context& c, entries::iterator before, const std::string& key, written to) {
  const timer_key timer = to.ttl_ms == 0 ? 0 : expiring_.start(c, key, to.ttl_ms);
  entries_.insert(before, {key, entry{to.value, timer}});
  if (!interest_.wants(key)) return;
  proto::Changed event;
  event.set_key(key);
  event.set_new_value(to.value);
  interest_.publish(c, key, encode_op<events>(event));
}

void machine::overwrite(commit_context& c, entries::iterator at, written to) {
  entry& content = entries_.change(at);
  // A write cancels the time to live of the previous value.
  if (content.timer != 0) expiring_.stop(c, content.timer);
  content.timer = to.ttl_ms == 0 ? 0 : expiring_.start(c, at->first, to.ttl_ms);
  if (interest_.wants(at->first)) {
    proto::Changed event;
    event.set_key(at->first);
    event.set_old_value(content.value);
    event.set_new_value(to.value);
    interest_.publish(c, at->first, encode_op<events>(event));
  }
  content.value = to.value;  // keeps its memory if that is large enough
}

void machine::erase(commit_context& c, entries::iterator at, bool expired) {
  if (at->second.timer != 0) expiring_.stop(c, at->second.timer);
  if (interest_.wants(at->first)) {
    proto::Changed event;
    event.set_key(at->first);
    event.set_old_value(at->second.value);
    event.set_expired(expired);
    interest_.publish(c, at->first, encode_op<events>(event));
  }
  entries_.erase(at);
}

}  // namespace atomix::resources::map
