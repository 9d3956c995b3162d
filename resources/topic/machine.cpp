// SPDX-License-Identifier: Apache-2.0
#include "resources/topic/machine.hpp"

namespace atomix::resources::topic {

void machine::apply(commit_context& c, const proto::Publish& op) {
  if (op.temporary() && c.version() >= 1) is_temporary_ = true;
  c.reply(subscribers());
  if (listeners_.empty()) return;
  proto::Message event;
  event.set_content(op.content());
  listeners_.publish(c, event);
}

void machine::apply(commit_context& c, const proto::Listen& op) {
  if (op.temporary() && c.version() >= 1) is_temporary_ = true;
  listeners_.apply(c, op);
}

void machine::apply(commit_context& c, const proto::Prune&) {
  if (holds_nothing()) is_temporary_ = true;
  c.reply(yes_or_no_reply<proto::Answer>(holds_nothing()));
}

bool machine::asks_for_removal(std::string_view operation) {
  return is_one_of<commands>(op_list<proto::Prune>{}, operation)
         || is_temporary_call<commands, proto::Publish>(operation)
         || is_temporary_call<commands, proto::Listen>(operation);
}

void machine::query(query_context& c, const proto::GetSubscribers&) const {
  c.reply(subscribers());
}

proto::Subscribers machine::subscribers() const {
  proto::Subscribers reply;
  reply.set_sessions(listeners_.sessions());
  return reply;
}

}  // namespace atomix::resources::topic
