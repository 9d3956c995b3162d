// SPDX-License-Identifier: Apache-2.0
#include "resources/lock/machine.hpp"

#include "instrumentation/planted.hpp"
#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <absl/status/status.h>

#include <algorithm>

namespace atomix::resources::lock {
namespace {

constexpr auto answer = yes_or_no_reply<proto::Answer>;

}  // namespace

void machine::apply(commit_context& c, const proto::Acquire& op) {
  if (op.temporary() && c.version() >= 1) is_temporary_ = true;
  if (holder_ && holder_->by.session == c.session()) {
    return c.fail(
        absl::FailedPreconditionError(
            "The lock is already held by this session: locks are not reentrant."));
  }
  if (requests_.contains(c.session()))
    return c.fail(absl::FailedPreconditionError("This session already waits for the lock."));
  proto::Asked reply;
  if (!holder_) {
    grant(c, {c.session(), op.handle()});
    reply.set_token(last_token_.value());
  } else if (op.wait_forever() || op.wait_ms() != 0) {
    if (!waiting_.empty()) sometimes(probe::lock_queue);
    waiting_.emplace_hint(waiting_.end(), c.index(), waiter{c.session(), op.handle()});
    requests_.emplace(c.session(), c.index());
    if (!op.wait_forever()) c.schedule(c.index().value(), later(c.now(), op.wait_ms()));
    reply.set_request(c.index().value());
  }
  c.reply(reply);
}

void machine::apply(commit_context& c, const proto::Release& op) {
  const bool holds = holder_ && holder_->by.session == c.session()
                     && (!op.has_token() || index_t{op.token()} == holder_->token);
  c.reply(answer(holds));
  if (!holds) return;
  if (holder_->by.handle != op.handle()) {
    proto::Released event;
    event.set_token(holder_->token.value());
    c.publish(c.session(), encode_op<events>(event));
  }
  grant_next(c);
}

void machine::apply(commit_context& c, const proto::Withdraw& op) {
  const auto found = requests_.find(c.session());
  const bool is_any = op.request() == 0 || c.version() == 0;
  const bool waits = found != requests_.end() && (is_any || found->second.value() == op.request());
  c.reply(answer(waits));
  if (!waits) return;
  sometimes(probe::lock_request_withdrawn);
  proto::Withdrawn event;
  event.set_request(found->second.value());
  leave(c, waiting_.find(found->second));
  c.publish(c.session(), encode_op<events>(event));
}

void machine::apply(commit_context& c, const proto::Prune&) {
  if (holds_nothing()) is_temporary_ = true;
  c.reply(yes_or_no_reply<proto::Answer>(holds_nothing()));
}

bool machine::asks_for_removal(std::string_view operation) {
  return is_one_of<commands>(op_list<proto::Prune>{}, operation)
         || is_temporary_call<commands, proto::Acquire>(operation);
}

void machine::query(query_context& c, const proto::GetState&) const {
  proto::State reply;
  if (holder_) {
    reply.set_session(holder_->by.session.value());
    reply.set_token(holder_->token.value());
  }
  reply.set_waiting(waiting_.size());
  c.reply(reply);
}

std::optional<holder_view> machine::holder() const {
  if (!holder_) return std::nullopt;
  return holder_view{holder_->by.session, {}, holder_->token.value(), waiting_.size()};
}

void machine::query(query_context& c, const proto::Check& op) const {
  c.reply(answer(holder_ && holder_->token == index_t{op.token()}));
}

// A closed session leaves the queue: a grant to it would block the lock for ever. `settle` passes
// the lock on, after all sessions that end at this entry are removed.
void machine::on_session_closed(commit_context& c, session_id session) {
  const auto found = requests_.find(session);
  const bool keeps_request = planted(bug::grant_to_dead_session);
  if (found != requests_.end()) sometimes(probe::lock_waiter_ends);
  if (found != requests_.end() && !keeps_request) leave(c, waiting_.find(found->second));
  if (!holder_ || holder_->by.session != session) return;
  sometimes(probe::lock_holder_ends);
  holder_.reset();
}

// A holder keeps the lock: it may be in the middle of its work.
void machine::on_revoked(commit_context& c, session_id session) {
  if (const auto found = requests_.find(session); found != requests_.end())
    leave(c, waiting_.find(found->second));
}

void machine::settle(commit_context& c) {
  if (!holder_) grant_next(c);
}

void machine::on_deleted(commit_context& c) {
  if (holder_) {
    proto::Deleted event;
    event.set_token(holder_->token.value());
    c.publish(holder_->by.session, encode_op<events>(event));
  }
  for (const auto& [request, each] : waiting_) {
    proto::Deleted event;
    event.set_request(request.value());
    c.publish(each.session, encode_op<events>(event));
  }
}

void machine::on_timer(commit_context& c, timer_key key) {
  const auto request = waiting_.find(index_t{key});
  ATOMIX_CHECK(request != waiting_.end(), "a timer of a lock belongs to a request that waits");
  sometimes(probe::lock_wait_ends);
  const session_id session = request->second.session;
  leave(c, request);
  proto::TimedOut event;
  event.set_request(key);
  c.publish(session, encode_op<events>(event));
}

void machine::on_loaded() {
  if (planted(bug::queue_not_in_snapshot)) waiting_.clear();
  requests_.clear();
  for (const auto& [request, each] : waiting_)
    requests_.emplace(each.session, request);
}

// The token is usually the index. But a session that gets the lock because its holder's session
// ended may give it up with the command that expires that session: then one index has two grants.
void machine::grant(commit_context& c, const waiter& to) {
  last_token_ = std::max(c.index(), last_token_.next());
  holder_ = hold{to, last_token_};
}

void machine::grant_next(commit_context& c) {
  holder_.reset();
  if (waiting_.empty()) return;
  sometimes(probe::lock_passed_on);
  const auto next = waiting_.begin();
  proto::Granted event;
  grant(c, next->second);
  event.set_request(next->first.value());
  event.set_token(last_token_.value());
  leave(c, next);
  c.publish(holder_->by.session, encode_op<events>(event));
}

void machine::leave(commit_context& c, queue::iterator request) {
  c.cancel(request->first.value());
  requests_.erase(request->second.session);
  waiting_.erase(request);
}

}  // namespace atomix::resources::lock
