// SPDX-License-Identifier: Apache-2.0
#include "resources/machine/permit_pool.hpp"

#include "instrumentation/planted.hpp"

namespace atomix::resources {

bool permit_pool::fits(std::uint64_t amount) const {
  return held_.total() + amount <= permits_ && held_.size() < request_line::requests_max;
}

void permit_pool::acquire(commit_context& c, std::uint64_t amount, wait_limit_ms limit) {
  const bool is_next = waiting_.empty() || planted(bug::readers_overtake_writer);
  if (!is_next || !fits(amount)) return waiting_.wait(c, amount, limit);
  held_.add(c.index(), {c.session(), amount});
  reply_with_token(c);
}

void permit_pool::resize(commit_context& c, std::uint64_t permits) {
  if (std::exchange(permits_, permits) == permits) return;
  for (auto next = waiting_.all().begin(); next != waiting_.all().end();) {
    const auto [name, request] = *next++;
    if (is_too_large(request.amount)) waiting_.end(c, name, waiting::proto::Ended::TOO_LARGE);
  }
  settle(c);
}

void permit_pool::apply(commit_context& c, const waiting::proto::Withdraw& op) {
  c.reply(yes_or_no_reply<waiting::proto::Answer>(waiting_.withdraw(c, index_t{op.request()})));
  settle(c);
}

void permit_pool::apply(commit_context& c, const waiting::proto::Release& op) {
  const bool holds = held_.has(c.session(), index_t{op.token()});
  c.reply(yes_or_no_reply<waiting::proto::Answer>(holds));
  if (holds) held_.drop(c, index_t{op.token()});
  settle(c);
}

void permit_pool::query(query_context& c, const waiting::proto::Check& op) const {
  c.reply(yes_or_no_reply<waiting::proto::Answer>(held_.all().contains(index_t{op.token()})));
}

void permit_pool::on_session_closed(commit_context& c, session_id session) {
  waiting_.drop_session(c, session);
  held_.drop_session(c, session);
}

void permit_pool::settle(commit_context& c) {
  while (!waiting_.empty()) {
    const auto [name, request] = *waiting_.all().begin();
    if (!fits(request.amount)) return;
    held_.add(name, request);
    waiting_.end(c, name, waiting::proto::Ended::SUCCEEDED, name);
  }
}

void permit_pool::on_deleted(commit_context& c) {
  held_.end_all(c, waiting::proto::Ended::DELETED);
  waiting_.end_all(c, waiting::proto::Ended::DELETED);
}

void permit_pool::on_timer(commit_context& c, timer_key key) {
  waiting_.end(c, index_t{key}, waiting::proto::Ended::TIMED_OUT);
  settle(c);
}

}  // namespace atomix::resources
