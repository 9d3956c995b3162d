// SPDX-License-Identifier: Apache-2.0
#include "resources/shared_lock/machine.hpp"

#include "resources/machine/temporary.hpp"

namespace atomix::resources::shared_lock {

void machine::apply(commit_context& c, const proto::Acquire& op) {
  if (op.temporary()) is_temporary_ = true;
  acquire(c, op.shared() ? 1 : permits_max, wait_limit_of(op));
}

void machine::apply(commit_context& c, const proto::Prune&) {
  if (holds_nothing()) is_temporary_ = true;
  c.reply(yes_or_no_reply<waiting::proto::Answer>(holds_nothing()));
}

bool machine::asks_for_removal(std::string_view operation) {
  return is_one_of<commands>(op_list<proto::Prune>{}, operation)
         || is_temporary_call<commands, proto::Acquire>(operation);
}

void machine::query(query_context& c, const proto::GetState&) const {
  proto::State reply;
  reply.set_has_writer(grants().total() == permits_max);
  reply.set_readers(reply.has_writer() ? 0 : grants().size());
  reply.set_waiting(waiting_count());
  c.reply(reply);
}

}  // namespace atomix::resources::shared_lock
