// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/kept_revisions.hpp"

#include "actors/rules/features.hpp"
#include "actors/rules/session_token.hpp"

#include "resources/machine/revisions.hpp"

namespace atomix::actors {

kept_revisions::kept_revisions(const resources::machine_registry& machines) {
  for (const std::string& type : machines.type_names())
    if (const auto since = machines.make(type)->keeps_revisions_since()) types_[type] = *since;
}

void kept_revisions::complete(
    const command_view& c, const resources::session_table& sessions, resources::task& work) {
  work.used_revision = used_;
  const std::string_view token = sessions.token_of(c.session);
  work.session_salt = session_token::salt_in(token);
  const std::string_view principal =
      c.caller.empty() ? session_token::principal_in(token) : c.caller;
  if (principal.empty()) return;
  if (last_principal_ == nullptr || *last_principal_ != principal)
    last_principal_ = std::make_shared<const std::string>(principal);
  work.principal = last_principal_;
}

// The old cluster may have created resources after its backup, so their revisions count as used.
void kept_revisions::restore(const raft::configuration& members, index_t index) {
  const auto is_in_force = [&members](const auto& type) {
    return version_in_force(members, type.first) >= type.second;
  };
  if (std::ranges::any_of(types_, is_in_force))
    used_ = resources::revision_after_restore(used_, index);
}

}  // namespace atomix::actors
