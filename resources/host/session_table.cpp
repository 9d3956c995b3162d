// SPDX-License-Identifier: Apache-2.0
#include "resources/host/session_table.hpp"

#include "resources/machine/state_hash.hpp"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <algorithm>
#include <utility>

namespace atomix::resources {

const session_table::session* session_table::find(session_id id) const {
  const auto found = sessions_.find(id);
  return found == sessions_.end() ? nullptr : &found->second;
}

session_table::session* session_table::find(session_id id) {
  const auto found = sessions_.find(id);
  return found == sessions_.end() ? nullptr : &found->second;
}

session_table::session* session_table::find_in_use(session_id id) {
  session* s = find(id);
  return s == nullptr || s->expiring ? nullptr : s;
}

void session_table::erase(session_map::iterator found) {
  by_deadline_.erase({found->second.filed, found->first});
  overflowed_.erase(found->first);
  overdue_.erase(found->first);
  if (!found->second.token.empty()) by_token_.erase(found->second.token);
  sessions_.erase(found);
  ATOMIX_CHECK(
      by_deadline_.size() == sessions_.size() && by_token_.size() <= sessions_.size(),
      "Nothing is kept of a session that is gone.");
}

void session_table::extend(session& s, log_time now) {
  s.deadline = std::max(s.deadline, later(now, s.timeout_ms));
}

void session_table::touch(session_id id, session& s, log_time now) {
  extend(s, now);
  s.due = s.deadline;
  s.graced = false;
  if (!overdue_.empty()) overdue_.erase(id);
  // Move the deadline in the index only now and then: each time would cost too much, but an
  // outdated one makes an idle leader write an entry.
  if (s.due < later(s.filed, s.timeout_ms / 4)) return;
  by_deadline_.erase({std::exchange(s.filed, s.due), id});
  by_deadline_.emplace(s.filed, id);
}

std::map<std::string, std::uint64_t> session_limits::by_name() const {
  return {
      {"event_bytes_max", event_bytes_max},
      {"events_bytes_max", events_bytes_max},
      {"events_max", events_max},
      {"replies_max", replies_max}};
}

session_limits session_limits::from(const std::map<std::string, std::uint64_t>& named) {
  session_limits limits;
  const auto take = [&named](const char* name, auto& limit) {
    const auto found = named.find(name);
    if (found != named.end()) limit = found->second;
  };
  take("event_bytes_max", limits.event_bytes_max);
  take("events_bytes_max", limits.events_bytes_max);
  take("events_max", limits.events_max);
  take("replies_max", limits.replies_max);
  return limits;
}

std::vector<session_id> session_table::advance(log_time now) {
  std::vector<session_id> expired;
  while (!by_deadline_.empty() && by_deadline_.begin()->first <= now) {
    const session_id id = by_deadline_.begin()->second;
    const auto found = sessions_.find(id);
    session& s = found->second;
    if (s.deadline <= now) {
      expired.push_back(id);
      erase(found);
      continue;
    }
    by_deadline_.erase(by_deadline_.begin());
    if (s.due <= now) overdue_.insert(id);
    s.filed = s.due <= now ? s.deadline : s.due;
    by_deadline_.emplace(s.filed, id);
  }
  std::sort(expired.begin(), expired.end());
  if (!expired.empty()) sometimes(probe::session_expired);
  if (expired.size() > 1) sometimes(probe::sessions_expire_together);
  return expired;
}

void session_table::grant_grace(log_time now) {
  if (planted(bug::no_grace_after_failover)) return;
  for (auto& [id, s] : sessions_) {
    extend(s, now);
    if (!std::exchange(s.graced, true)) s.due = s.deadline;
  }
}

session_id session_table::open(
    index_t index, std::string_view token, std::uint64_t timeout_ms, log_time now) {
  if (const auto known = by_token_.find(token); known != by_token_.end()) {
    sometimes(probe::session_opened_again);
    touch(known->second, sessions_.at(known->second), now);
    return known->second;
  }
  const session_id id{index.value()};
  session& s = sessions_[id];
  s.token = std::string(token);
  s.timeout_ms = std::clamp(timeout_ms, timeout_ms_min, timeout_ms_max);
  s.deadline = s.due = s.filed = later(now, s.timeout_ms);
  by_deadline_.emplace(s.filed, id);
  if (!s.token.empty()) by_token_.emplace(s.token, id);
  return id;
}

bool session_table::keep_alive(
    session_id id, std::uint64_t replies_seen, std::uint64_t events_seen, log_time now) {
  session* s = find_in_use(id);
  if (s == nullptr) return false;
  touch(id, *s, now);
  while (!s->replies.empty() && s->replies.front().reply.sequence <= replies_seen)
    s->replies.pop_front();
  s->events_seen = std::max(s->events_seen, events_seen);
  while (!s->events.empty() && s->events.front().number <= s->events_seen) {
    s->events_bytes -= s->events.front().event.size();
    s->events.pop_front();
  }
  note_overflow(id, *s);
  return true;
}

bool session_table::close(session_id id) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return false;
  erase(found);
  return true;
}

bool session_table::let_expire(session_id id) {
  session* s = find_in_use(id);
  if (s == nullptr) return false;
  s->expiring = true;
  s->events.clear();
  s->events_bytes = 0;
  overflowed_.erase(id);
  by_token_.erase(std::exchange(s->token, {}));
  return true;
}

admitted session_table::admit(session_id id, std::uint64_t sequence, index_t index, log_time now) {
  session* s = find_in_use(id);
  if (s == nullptr) return {};
  touch(id, *s, now);
  // Sequences count from 1.
  if (sequence == 0 || sequence > s->last_sequence + 1) return {admission::gap, nullptr};
  if (sequence == s->last_sequence + 1) {
    s->last_sequence = sequence;
    reply_slot& slot = s->replies.emplace_back();
    slot.reply.sequence = sequence;
    slot.reply.index = index;
    if (s->replies.size() > limits_.replies_max) s->replies.pop_front();
    return {admission::fresh, nullptr};
  }
  const std::uint64_t forgotten = replies_forgotten(*s);
  if (sequence <= forgotten) return {admission::forgotten, nullptr};
  const reply_slot& slot = s->replies[sequence - forgotten - 1];
  if (planted(bug::retry_applied_twice)) return {admission::fresh, nullptr};
  sometimes(slot.completed ? probe::command_answered_again : probe::command_repeated_early);
  if (!slot.completed) return {admission::pending, nullptr};
  return {admission::duplicate, &slot.reply};
}

void session_table::complete(session_id id, cached_reply reply) {
  session* s = find(id);
  if (s == nullptr || reply.sequence > s->last_sequence) return;
  const std::uint64_t forgotten = replies_forgotten(*s);
  if (reply.sequence <= forgotten) return;
  reply_slot& slot = s->replies[reply.sequence - forgotten - 1];
  reply.index = slot.reply.index;
  slot.completed = true;
  slot.reply = std::move(reply);
}

const session_event* session_table::last_event(session_id id) const {
  const session* s = find(id);
  if (s == nullptr || s->events.empty()) return nullptr;
  const auto& last = s->events.back();
  return last.number == s->events_published ? &last : nullptr;
}

bool session_table::publish(
    session_id to,
    index_t index,
    std::string resource,
    shared_bytes event,
    std::optional<session_id> author) {
  session* s = find(to);
  if (s == nullptr) return false;
  // Counted even if it is not sent: how many came before `let_expire` depends on how this replica
  // batches.
  const std::uint64_t number = ++s->events_published;
  if (s->expiring || s->gapped) return false;
  if (number <= s->events_seen) {
    sometimes(probe::event_seen_already);
    return false;
  }
  s->gapped = event.size() > limits_.event_bytes_max;
  if (s->gapped) {
    note_overflow(to, *s);
    return false;
  }
  sometimes(probe::event_published);
  s->events_bytes += event.size();
  const auto later_than = [](index_t i, const reply_slot& slot) {
    return i < slot.reply.index;
  };
  const auto after = std::upper_bound(s->replies.begin(), s->replies.end(), index, later_than);
  const auto replies_before = static_cast<std::uint64_t>(after - s->replies.begin());
  s->events.push_back(
      {number,
       index,
       replies_forgotten(*s) + replies_before,
       std::move(resource),
       std::move(event),
       author});
  note_overflow(to, *s);
  if (s->events.size() > limits_.events_max / 2 || s->events_bytes > limits_.events_bytes_max / 2)
    half_full_.insert(to);
  return true;
}

void session_table::note_overflow(session_id id, const session& s) {
  if (s.gapped || s.events.size() > limits_.events_max
      || s.events_bytes > limits_.events_bytes_max) {
    overflowed_.insert(id);
  } else if (!overflowed_.empty()) {
    overflowed_.erase(id);
  }
}

std::vector<session_id> session_table::overflowed() const {
  return {overflowed_.begin(), overflowed_.end()};
}

std::vector<session_id> session_table::take_half_full() {
  const auto taken = std::exchange(half_full_, {});
  return {taken.begin(), taken.end()};
}

std::vector<session_id> session_table::below(session_id limit) const {
  std::vector<session_id> found;
  for (auto i = sessions_.begin(); i != sessions_.end() && i->first < limit; ++i)
    found.push_back(i->first);
  return found;
}

std::vector<session_facts> session_table::after(session_id first, std::size_t count) const {
  std::vector<session_facts> found;
  for (auto i = sessions_.upper_bound(first); i != sessions_.end() && found.size() < count; ++i) {
    const auto& [id, s] = *i;
    found.push_back({id, s.token, s.timeout_ms, s.due, s.expiring});
  }
  return found;
}

bool session_table::contains(session_id id) const {
  return find(id) != nullptr;
}

bool session_table::is_in_use(session_id id) const {
  const session* s = find(id);
  return s != nullptr && !s->expiring;
}

std::vector<session_id> session_table::overdue() const {
  return {overdue_.begin(), overdue_.end()};
}

bool session_table::is_overdue(session_id id) const {
  return overdue_.contains(id);
}

std::size_t session_table::size() const {
  return sessions_.size();
}

std::uint64_t session_table::timeout_ms(session_id id) const {
  const session* s = find(id);
  return s == nullptr ? 0 : s->timeout_ms;
}

std::uint64_t session_table::last_sequence(session_id id) const {
  const session* s = find(id);
  return s == nullptr ? 0 : s->last_sequence;
}

std::uint64_t session_table::events_published(session_id id) const {
  const session* s = find(id);
  return s == nullptr ? 0 : s->events_published;
}

std::vector<session_event> session_table::events_after(session_id id, std::uint64_t number) const {
  const session* s = find(id);
  if (s == nullptr || s->events.empty()) return {};
  // Event numbers have no gaps, so an event's position follows from its number.
  const std::uint64_t first = s->events.front().number;
  std::uint64_t skipped = number < first ? 0 : number - first + 1;
  if (planted(bug::events_resent_wrong)) ++skipped;
  if (skipped >= s->events.size()) return {};
  return {s->events.begin() + static_cast<std::ptrdiff_t>(skipped), s->events.end()};
}

std::map<session_id, std::uint64_t> session_table::unacknowledged(
    session_id author, index_t own_after) const {
  const auto counts = [author, own_after](const session_event& e) {
    return own_after.is_none() || e.index <= own_after || e.author.value_or(author) == author;
  };
  std::map<session_id, std::uint64_t> found;
  for (const auto& [id, s] : sessions_) {
    const auto last = std::find_if(s.events.rbegin(), s.events.rend(), counts);
    if (last != s.events.rend() && !s.expiring) found.emplace_hint(found.end(), id, last->number);
  }
  return found;
}

bool session_table::is_acknowledged(session_id id, std::uint64_t event) const {
  const session* s = find(id);
  return s == nullptr || s->expiring || s->events_seen >= event;
}

std::optional<log_time> session_table::next_deadline() const {
  if (by_deadline_.empty()) return std::nullopt;
  return by_deadline_.begin()->first;
}

std::string_view session_table::token_of(session_id id) const {
  const session* s = find(id);
  return s == nullptr ? std::string_view{} : s->token;
}

std::vector<queue_level> session_table::queues() const {
  queue_level replies{"session_replies", limits_.replies_max};
  queue_level events{"session_events", limits_.events_max};
  queue_level event_bytes{"session_event_bytes", limits_.events_bytes_max};
  for (const auto& [id, s] : sessions_) {
    replies.note(s.replies.size());
    events.note(s.events.size());
    event_bytes.note(s.events_bytes);
  }
  return {replies, events, event_bytes};
}

std::uint64_t session_table::state_hash() const {
  hashing_walk hash;
  walk_state(*this, hash);
  return hash.value();
}

void session_table::on_loaded() {
  by_token_.clear();
  by_deadline_.clear();
  overflowed_.clear();
  half_full_.clear();
  // Shares equal events, which a snapshot stores once for each session.
  std::map<std::string_view, shared_bytes> distinct;
  for (auto& [id, s] : sessions_) {
    if (!s.token.empty()) by_token_.emplace(s.token, id);
    by_deadline_.emplace(s.filed, id);
    s.events_bytes = 0;
    for (session_event& e : s.events) {
      s.events_bytes += e.event.size();
      e.event = distinct.try_emplace(e.event.view(), e.event).first->second;
    }
    note_overflow(id, s);
  }
}

}  // namespace atomix::resources
