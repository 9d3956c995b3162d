// SPDX-License-Identifier: Apache-2.0
// What stores need beyond their own state: who calls, and which revisions were used before.
#include "actors/applier/log_applier.hpp"
#include "actors/rules/features.hpp"
#include "actors/rules/session_token.hpp"

#include "resources/machine/revisions.hpp"

namespace atomix::actors {

// The old cluster may have created stores after its backup, so their revisions count as used.
void log_applier::plan_restore(index_t index) {
  table_.announce_restore(index);
  if (version_in_force(reached_.members, std::string{resources::type_with_revisions}) > 0)
    used_revision_ = resources::revision_after_restore(used_revision_, index);
}

void log_applier::complete_for_store(const command_view& c, resources::task& work) {
  if (work.kind == resources::task_kind::deleted) deletes_store_ = true;
  work.used_revision = used_revision_;
  const std::string_view principal =
      c.caller.empty() ? session_token::principal_in(sessions().token_of(c.session)) : c.caller;
  if (principal.empty()) return;
  if (last_principal_ == nullptr || *last_principal_ != principal)
    last_principal_ = std::make_shared<const std::string>(principal);
  work.principal = last_principal_;
}

}  // namespace atomix::actors
