// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/applier.hpp"
#include "actors/rules/session_token.hpp"

#include "resources/access/machine.hpp"

#include <utility>

namespace atomix::actors {
namespace {

// While it replays old entries, a member would take access control for turned off.
bool has_caught_up(const applier_state& s) {
  if (s.reached.id < s.last_at_start) return false;
  const raft::configuration& applied = s.reached.members;
  // A new member has caught up with the entry that admits it. Logs of format 1 name no members.
  if (applied.cluster.empty()) return s.leads || !s.last_at_start.index.is_none();
  return applied.members.contains(s.self_id);
}

}  // namespace

void publish_access(applier_self self) {
  auto& s = self->state;
  const auto number = s.directory.find(resources::access::system_name);
  if (!number && !s.has_tls) return;
  const auto* const rules =
      number ? resources::access::machine_in(*s.slots.at(*number).host) : nullptr;
  const term_t term = has_caught_up(s) ? s.reached.id.term : term_t{};
  const std::pair now{term, rules == nullptr ? index_t{} : rules->changed()};
  if (std::exchange(s.published_access, now) == now) return;
  access_guard guard;
  guard.term = term;
  if (rules != nullptr) guard.rules = rules->current();
  self->send(s.actors.peers, guard);
  if (s.leads && guard.rules.are_on()) {
    for (const auto& [token, session] : s.sessions.by_token())
      guard.owners.emplace(session, session_token::parse(token).principal);
  }
  self->send(s.actors.gateway, std::move(guard));
}

}  // namespace atomix::actors
