// SPDX-License-Identifier: Apache-2.0
#include "resources/topic/machine.hpp"

namespace atomix::resources::topic {

void machine::apply(commit_context& c, const proto::Publish& op) {
  c.reply(subscribers());
  if (listeners_.empty()) return;
  proto::Message event;
  event.set_content(op.content());
  listeners_.publish(c, event);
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
