// SPDX-License-Identifier: Apache-2.0
#include "actors/session/pending_calls.hpp"

#include "actors/base/call_contents.hpp"
#include "actors/base/refusal.hpp"
#include "actors/session/complete_call.hpp"
#include "actors/session/session_options.hpp"
#include "actors/session/withdrawable.hpp"

#include "net/flat_message.hpp"
#include "resources/session.pb.h"

#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

std::string_view caller_of(const session_call& call) {
  return call.caller ? *call.caller : std::string_view{};
}

}  // namespace

wire::Consistency consistency_to_wire(consistency level) {
  switch (level) {
    case consistency::atomic:
      return wire::ATOMIC;
    case consistency::sequential:
      return wire::SEQUENTIAL;
    case consistency::local:
      return wire::LOCAL;
  }
  return wire::ATOMIC;
}

std::string encode_query(const session_call& call, index_t own_after) {
  std::string encoded;
  net::protobuf_wire::append_flat(
      encoded,
      query_content{
          .resource = call.resource.name,
          .type = call.resource.type,
          .operation = call.operation,
          .own_after = call.operation == until_events_are_handled ? own_after.value() : 0,
          .caller = caller_of(call)});
  return encoded;
}

void pending_calls::add_command(
    session_call&& call, std::uint64_t events_seen, std::uint64_t now, net::request_writer* out) {
  if (commands_.empty()) command_since_ms_ = now;
  const command_content content{
      .session = session_.value(),
      .sequence = last_sequence_ + 1,
      .resource = call.resource.name,
      .type = call.resource.type,
      .operation = call.operation,
      .replies_seen = last_completed(),
      .events_seen = events_seen,
      .caller = caller_of(call),
      .unless_held = call.unless_held ? 1U : 0U};
  command& c = commands_.emplace_back(++last_sequence_, std::move(call.done));
  net::protobuf_wire::append_flat<command_content::field>(c.entry, content);
  bytes_ += c.entry.size();
  if (out != nullptr) send(c, *out);
}

void pending_calls::add_query(session_call&& call, std::uint64_t now, net::request_writer* out) {
  if (queries_.empty()) restart_query_timer(now);
  query made{last_sequence_, call.level, encode_query(call, own_after_), std::move(call.done)};
  const query& q = queries_.emplace_hint(queries_.end(), ++last_query_, std::move(made))->second;
  bytes_ += q.content.size();
  if (out != nullptr) send(last_query_, q, *out);
}

void pending_calls::send(command& c, net::request_writer& out) const {
  c.was_sent = true;
  out.add(net::command_request{session_.value(), c.sequence, c.entry});
}

// The cluster applies one command for each number, so the first copy that it gets counts.
void pending_calls::send_late(command& c, net::request_writer& out) {
  log::Entry entry;
  if (const withdrawal* const gone = as_withdrawn(c.done);
      gone != nullptr && entry.ParseFromString(c.entry)) {
    sometimes(probe::command_withdrawn);
    entry.mutable_command()->set_operation(std::string{gone->substitute});
    bytes_ -= c.entry.size();
    c.entry = entry.SerializeAsString();
    bytes_ += c.entry.size();
  }
  send(c, out);
}

void pending_calls::send(std::uint64_t id, const query& q, net::request_writer& out) const {
  out.add(
      net::query_request{
          .session = session_.value(),
          .id = id,
          .seen_index = seen_.value(),
          .after_sequence = q.after_sequence,
          .consistency = consistency_to_wire(q.level),
          .query = q.content});
}

void pending_calls::restart_timers(std::uint64_t now) {
  last_answered_ = 0;
  restart_query_timer(now);
  on_progress(now);
}

void pending_calls::restart_query_timer(std::uint64_t now) {
  query_since_ms_ = now;
  oldest_query_ = {.since_ms = now};
}

void pending_calls::on_progress(std::uint64_t now) {
  if (now >= oldest_query_.since_ms + resend_after_ms) {
    oldest_query_.last_query = std::min(oldest_query_.last_query, last_query_);
    oldest_query_.last_sequence = std::min(oldest_query_.last_sequence, last_sequence_);
  }
  if (!oldest_query_.is_overtaken) query_since_ms_ = now;
  if (last_answered_ < first_unanswered()) command_since_ms_ = now;
}

void pending_calls::resend_all(std::uint64_t now, net::request_writer& out) {
  restart_timers(now);
  // Answered commands after an unanswered one are sent too, as the server expects no gaps. It does
  // not propose them twice.
  const std::uint64_t first = first_unanswered();
  for (auto& c : commands_)
    if (c.sequence >= first) send_late(c, out);
  for (const auto& [id, q] : queries_)
    send(id, q, out);
}

bool pending_calls::resend_from(std::uint64_t sequence, net::request_writer& out) {
  if (!commands_.empty() && sequence <= last_completed()) return false;
  for (auto& c : commands_)
    if (c.sequence >= sequence) send_late(c, out);
  return true;
}

void pending_calls::on_reply(const net::command_reply& reply, std::uint64_t now) {
  observe(index_t{reply.index});
  if (reply.sequence <= last_completed() || reply.sequence > last_sequence_) return;
  const auto position = reply.sequence - last_completed() - 1;
  if (position > 0 && !commands_.front().result) sometimes(probe::reply_overtakes);
  command& c = commands_[position];
  ATOMIX_CHECK(c.sequence == reply.sequence, "pending commands have consecutive numbers");
  if (c.result) return sometimes(probe::reply_repeated);
  if (position == 0) command_since_ms_ = now;
  // The server answers a query only after the commands before it, so their replies are progress.
  if (!queries_.empty() && c.sequence <= queries_.begin()->second.after_sequence)
    query_since_ms_ = now;
  if (c.sequence > oldest_query_.last_sequence) oldest_query_.is_overtaken = true;
  c.index = index_t{reply.index};
  c.result = take_outcome(reply);
  last_answered_ = std::max(last_answered_, c.sequence);
}

std::optional<answered_query> pending_calls::on_reply(
    const net::query_reply& reply, std::uint64_t now) {
  const auto found = queries_.find(reply.id);
  if (found == queries_.end()) return std::nullopt;
  if (reply.id > oldest_query_.last_query) oldest_query_.is_overtaken = true;
  if (found == queries_.begin()) restart_query_timer(now);
  const index_t index{reply.index};
  if (reply.code == 0) observe(index);
  if (reply.code == 0 && found->second.level != consistency::local)
    last_answered_ = std::max(last_answered_, found->second.after_sequence);
  const auto removed = queries_.extract(found);
  release_bytes(removed.mapped().content.size());
  return answered_query{index, std::move(removed.mapped().done), take_outcome(reply)};
}

std::optional<index_t> pending_calls::next_reply() const {
  if (commands_.empty() || !commands_.front().result) return std::nullopt;
  return commands_.front().index;
}

void pending_calls::complete_next() {
  ATOMIX_CHECK(next_reply().has_value(), "a command completes only with its reply");
  command& c = commands_.front();
  const std::size_t bytes = c.entry.size();
  complete_call(c.done, std::move(*c.result));
  commands_.pop_front();
  release_bytes(bytes);
}

void pending_calls::release_bytes(std::size_t bytes) {
  bytes_ -= bytes;
  ATOMIX_CHECK(count() != 0 || bytes_ == 0, "only pending calls count for the limit of bytes");
}

void pending_calls::complete_held_replies() {
  for (auto& c : commands_)
    if (c.result) complete_call(c.done, std::move(*c.result));
}

void pending_calls::discard_held_replies() {
  for (auto& c : commands_)
    c.result.reset();
}

void pending_calls::fail_unanswered(const absl::Status& why) {
  for (auto& c : commands_)
    if (!c.result) complete_call(c.done, c.was_sent ? unknown_outcome(why) : why);
  for (auto& [id, q] : queries_)
    complete_call(q.done, why);
}

std::uint64_t pending_calls::first_unanswered() const {
  const auto first = std::ranges::find_if(commands_, [](const auto& c) { return !c.result; });
  return first == commands_.end() ? last_sequence_ + 1 : first->sequence;
}

std::uint64_t pending_calls::waiting_since_ms() const {
  return std::min(
      commands_.empty() ? no_deadline : command_since_ms_,
      queries_.empty() ? no_deadline : query_since_ms_);
}

}  // namespace atomix::actors
