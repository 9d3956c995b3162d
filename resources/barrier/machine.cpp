// SPDX-License-Identifier: Apache-2.0
#include "resources/barrier/machine.hpp"

#include "resources/machine/temporary.hpp"

#include "instrumentation/planted.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::resources::barrier {

using waiting::proto::Ended;

void machine::apply(commit_context& c, const waiting::proto::Withdraw& op) {
  const index_t name{op.request()};
  const bool has_waited = at_latch_.withdraw(c, name) || arrived_.withdraw(c, name);
  c.reply(yes_or_no_reply<waiting::proto::Answer>(has_waited));
}

void machine::apply(commit_context& c, const proto::Wait& op) {
  if (op.temporary() && c.version() >= 1) is_temporary_ = true;
  if (count_ == 0) return reply_with_token(c);
  at_latch_.wait(c, 0, wait_limit_of(op));
}

void machine::apply(commit_context& c, const proto::Meet& op) {
  if (op.temporary() && c.version() >= 1) is_temporary_ = true;
  if (op.parties() == 0 || op.parties() > request_line::requests_max)
    return c.fail(absl::InvalidArgumentError("A meeting has 1 to 40,000 parties."));
  if (!arrived_.empty() && op.parties() != parties()) {
    return c.fail(
        absl::FailedPreconditionError(
            absl::StrCat(
                "The others wait for ", parties(), " parties, not for ", op.parties(), ".")));
  }
  if (arrived_.size() + 1 < op.parties()) return arrived_.wait(c, op.parties(), wait_limit_of(op));
  reply_with_token(c);
  arrived_.end_all(c, Ended::SUCCEEDED, c.index());
}

void machine::apply(commit_context& c, const proto::CountDown&) {
  if (count_ != 0) set_count(c, count_ - 1);
  proto::Count reply;
  reply.set_count(count_);
  c.reply(reply);
}

void machine::apply(commit_context& c, const proto::TrySetCount& op) {
  // Either answer could be wrong: "yes" resets a latch in use, "no" lets a new one open early.
  if (latch_ == latch_use::unknown) {
    return c.fail(
        absl::FailedPreconditionError(
            "The barrier is older than the last upgrade and has the count 1, so it is unknown "
            "whether "
            "its count was set. Set the count unconditionally, or delete the barrier."));
  }
  const bool is_first = latch_ == latch_use::none;
  c.reply(yes_or_no_reply<waiting::proto::Answer>(is_first));
  if (is_first) set_count(c, op.count());
}

void machine::apply(commit_context& c, const proto::Prune&) {
  if (holds_nothing()) is_temporary_ = true;
  c.reply(yes_or_no_reply<waiting::proto::Answer>(holds_nothing()));
}

bool machine::asks_for_removal(std::string_view operation) {
  return is_one_of<commands>(op_list<proto::Prune>{}, operation)
         || is_temporary_call<commands, proto::Wait>(operation)
         || is_temporary_call<commands, proto::Meet>(operation);
}

void machine::on_upgrade(commit_context& c) {
  if (c.version() == 1) latch_ = count_ == 1 ? latch_use::unknown : latch_use::some;
}

void machine::set_count(commit_context& c, std::uint64_t count) {
  latch_ = latch_use::some;
  count_ = count;
  if (count_ == 0) at_latch_.end_all(c, Ended::SUCCEEDED, c.index());
}

std::uint64_t machine::parties() const {
  return arrived_.empty() ? 0 : arrived_.all().begin()->second.amount;
}

void machine::query(query_context& c, const proto::GetState&) const {
  proto::State reply;
  reply.set_count(count_);
  reply.set_waiting(at_latch_.size());
  reply.set_parties(parties());
  reply.set_arrived(arrived_.size());
  c.reply(reply);
}

void machine::on_session_closed(commit_context& c, session_id session) {
  at_latch_.drop_session(c, session);
  if (!planted(bug::dead_party_counts)) arrived_.drop_session(c, session);
}

void machine::on_deleted(commit_context& c) {
  at_latch_.end_all(c, Ended::DELETED);
  arrived_.end_all(c, Ended::DELETED);
}

void machine::on_timer(commit_context& c, timer_key key) {
  at_latch_.end(c, index_t{key}, Ended::TIMED_OUT);
  arrived_.end(c, index_t{key}, Ended::TIMED_OUT);
}

}  // namespace atomix::resources::barrier
