// SPDX-License-Identifier: Apache-2.0
// What the access rules, and the protection of grants, do to the commands, resources and events of
// a run.
#include "actors/applier/log_applier.hpp"
#include "actors/base/parse.hpp"
#include "actors/rules/session_token.hpp"

#include "resources/access/machine.hpp"
#include "resources/session.pb.h"

#include "instrumentation/planted.hpp"

#include <algorithm>
#include <utility>

namespace atomix::actors {

bool log_applier::deny_command(const command_view& c, access_level level, index_t index) {
  if (level == access_level::own || planted(bug::rules_not_in_log_order)) return false;
  const std::string_view operation = c.operation.view();
  if (resources::access::permits(level, nullptr, operation)) return false;
  // An unknown type keeps its own error, because gateways use such types to refuse commands.
  const auto sample = planner_.make(c.type);
  if (sample == nullptr || resources::access::permits(level, sample.get(), operation)) return false;
  const absl::Status why = rule_enforcer::denial(sessions(), c);
  output_.replies.push_back(
      {c.session, {c.sequence, index, why.code(), std::string(why.message()), {}}});
  tables_->sessions.complete(c.session, output_.replies.back().reply);
  return true;
}

void log_applier::claim_name(const command_view& c, index_t index) {
  const auto number = directory().find(c.resource);
  if (!number || !directory().at(*number).is_provisional()) return;
  if (directory().at(*number).type == c.type)
    return tables_->directory.set_provisional(*number, false);
  if (planner_.make(c.type) != nullptr) delete_provisional(*number, index);
}

// Such an entry must begin a run: only then has the machine applied all earlier entries.
bool log_applier::reads_machine(
    const raft::entry& entry, const std::optional<command_view>& flat) const {
  if (!protects_grants_) return false;
  if (flat) return flat->unless_held;
  const auto e = parse<log::Entry>(entry.data.view());
  return e && e->command().unless_held();
}

bool log_applier::is_deletion_refused(const command_view& c) const {
  if (!c.unless_held || !protects_grants_ || !c.operation.view().empty()) return false;
  const auto number = directory().find(c.resource);
  return number && directory().at(*number).type == c.type
         && table_.slots().at(*number).host->has_grants();
}

void log_applier::delete_provisional(resource_number number, index_t index) {
  const resources::directory::entry& gone = directory().at(number);
  deletions_[number] = {gone.name, tells_of_deletions_ ? gone.users : std::vector<session_id>{}};
  tables_->directory.remove(number);
  table_.add_task(number, {resources::task_kind::deleted, index, {}, 0, {}});
}

void log_applier::audit(const command_view& c, std::string_view operation, index_t index) {
  if (reached_.id <= last_at_start_) return;
  const bool has_caller = !c.caller.empty() && c.type == resources::access::type_with_callers;
  const std::string_view principal =
      has_caller ? c.caller : session_token::principal_in(sessions().token_of(c.session));
  trail_.add(c, operation, principal, index);
}

void log_applier::follow_rules(std::string_view operation, index_t index) {
  if (!rules_.follow(operation, index)) return;
  for (const auto& [session, number, notice] :
       rules_.revocations(sessions(), directory(), planner_)) {
    const session_id revoked = planted(bug::revoked_call_goes_on) ? session_id{} : session;
    table_.add_task(number, {resources::task_kind::revoked, index, revoked, 0, {}});
    denials_[number].push_back(
        {index, session, std::string{resources::denial_mark} + notice.encode()});
  }
}

// Machines publish shared bytes, so `event` is free to mark a notice.
void log_applier::apply_rules_to_events(resource_results& results) {
  if (!rules_.is_active()) return;
  std::vector<resources::task_event>& events = results.results.events;
  const auto is_hidden = [&](const resources::task_event& e) {
    return rules_.hides(sessions(), e.to, name_of(results.resource), e.index);
  };
  if (std::ranges::any_of(events, is_hidden)) {
    const auto sample = planner_.make(table_.slots().at(results.resource).host->type_name());
    if (sample->on_revocation() != resources::revocation_support::none)
      std::erase_if(events, is_hidden);
    const std::string end = resources::denial_notice{{}, false, true}.encode();
    for (resources::task_event& e : events)
      if (is_hidden(e)) e = {e.index, e.to, std::string{resources::denial_mark} + end};
  }
  const auto notices = denials_.extract(results.resource);
  if (notices.empty()) return;
  const auto first = events.insert(events.end(), notices.mapped().begin(), notices.mapped().end());
  std::ranges::inplace_merge(events, first, {}, &resources::task_event::index);
}

void log_applier::load_rules() {
  const auto number = directory().find(resources::access::system_name);
  const auto* const machine =
      number ? resources::access::machine_in(*table_.slots().at(*number).host) : nullptr;
  rules_.load(machine == nullptr ? resources::access::rules{} : machine->current());
}

}  // namespace atomix::actors
