// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/watches/watch_queries.hpp"

namespace atomix::server::etcd {

void watch_queries::ask_leader(
    const std::optional<std::string>& principal,
    const kv::Changes& query,
    consistency level,
    const receiver& use) {
  send_to_leader(std::make_shared<question>(question{principal, query, level, use}));
}

void watch_queries::ask_anybody(
    const std::optional<std::string>& principal,
    const kv::Changes& query,
    consistency level,
    const receiver& use) {
  const auto asked = std::make_shared<question>(question{principal, query, level, use});
  std::erase_if(for_member_, [](const auto& each) { return each.expired(); });
  for_member_.push_back(asked);
  call_.if_late(backend_.timeout_ms(), [this] {
    for (const auto& each : std::exchange(for_member_, {}))
      send_to_member(each.lock());
  });
  send_to_leader(asked);
}

void watch_queries::send_to_leader(const shared_question& asked) {
  const auto receive = [this, asked, weak = call_.weak_from_this()](answer reply) {
    if (weak.expired() || call_.has_ended() || !asked->use) return;
    if (resources::is_outage(reply.status())) return send_to_leader(asked);
    std::exchange(asked->use, nullptr)(reply);
  };
  backend_.store(traffic::watches, asked->principal)
      .query<kv::Changed>(asked->query, asked->level, receive);
}

// This member may be behind, so its errors do not count.
void watch_queries::send_to_member(const shared_question& asked) {
  if (asked == nullptr || !asked->use) return;
  const auto receive = [this, asked, weak = call_.weak_from_this()](answer reply) {
    if (weak.expired() || call_.has_ended() || !asked->use) return;
    if (reply.ok() && reply->revision() >= asked->query.from())
      std::exchange(asked->use, nullptr)(reply);
  };
  backend_.store(traffic::reads, asked->principal)
      .query<kv::Changed>(asked->query, consistency::local, receive);
}

}  // namespace atomix::server::etcd
