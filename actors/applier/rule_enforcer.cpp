// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/rule_enforcer.hpp"

#include "actors/rules/key_rules.hpp"
#include "actors/rules/session_token.hpp"

#include "resources/access/machine.hpp"
#include "resources/bus/machine.hpp"

#include "instrumentation/planted.hpp"

#include <absl/strings/substitute.h>

#include <utility>

namespace atomix::actors {
namespace {

using rule_machine = resources::access::machine;

std::string principal_of(const resources::session_table& sessions, session_id session) {
  return std::string{session_token::principal_in(sessions.token_of(session))};
}

// Only stores honour the caller's name: older versions ignore it for other types, and so must this
// one.
std::string principal_of(const resources::session_table& sessions, const command_view& c) {
  const bool has_caller = !c.caller.empty() && c.type == resources::access::type_with_callers;
  return has_caller ? std::string{c.caller} : principal_of(sessions, c.session);
}

// The consumer of a bus asks whether a principal may send to it. Empty for all other queries.
std::string sender_in(const query_order& q) {
  namespace bus = resources::bus;
  if (q.type != bus::machine::type_name) return {};
  const auto op =
      resources::decode_op_as<bus::machine::queries, bus::proto::GetConsumers>(q.operation);
  return op ? op->sender() : std::string{};
}

std::string denial_text(const std::string& principal, const char* what, std::string_view resource) {
  return absl::Substitute(
      "permission denied: '$0' may no longer $1 '$2' (see atomix access --help)",
      principal,
      what,
      std::string{resource});
}

}  // namespace

void rule_enforcer::use_version(resources::type_version version, index_t index) {
  version_ = version;
  if (version == 0) return since_.reset();
  if (!since_ || index.is_none()) since_ = index;
}

access_level rule_enforcer::level(const session_table& sessions, const command_view& c) const {
  // The machine of the rules checks its own commands.
  if (!is_enforcing() || c.resource == resources::access::system_name) return access_level::own;
  return rules_.level(principal_of(sessions, c), c.resource);
}

absl::Status rule_enforcer::denial(const session_table& sessions, const command_view& c) {
  const char* const what = c.operation.view().empty() ? "delete" : "change or follow";
  return absl::PermissionDeniedError(denial_text(principal_of(sessions, c), what, c.resource));
}

std::shared_ptr<const std::string> rule_enforcer::tenant(
    const session_table& sessions,
    const command_view& c,
    const resources::command_planner& types) const {
  std::string principal = principal_of(sessions, c);
  if (!may_write_keys(rules_, principal, c.resource, types.make(c.type).get(), c.operation.view()))
    return nullptr;
  return std::make_shared<const std::string>(std::move(principal));
}

absl::Status rule_enforcer::check_query(
    const session_table& sessions,
    const query_order& q,
    const resources::machine_registry& machines) const {
  if (const std::string sender = sender_in(q);
      !sender.empty() && rules_.level(sender, q.name) < access_level::write)
    return absl::PermissionDeniedError(denial_text(sender, "write", q.name));
  if (!is_enforcing() || planted(bug::rules_not_in_log_order)) return absl::OkStatus();
  const std::string principal = q.caller.empty() ? principal_of(sessions, q.session) : q.caller;
  // A session that has ended has no principal any more. A query that has waited would see what was
  // written since, without a check of the rules.
  if (principal.empty())
    return q.wait == 0 ? absl::OkStatus() : absl::AbortedError("the session has ended");
  if (rules_.may_read(principal, q.name) || may_read_keys(rules_, principal, q, machines))
    return absl::OkStatus();
  return absl::PermissionDeniedError(denial_text(principal, "read", q.name));
}

bool rule_enforcer::follow(std::string_view operation, index_t index) {
  namespace proto = resources::access::proto;
  if (const auto op = resources::decode_op_as<rule_machine::commands, proto::Set>(operation)) {
    const std::string& principal = resources::access::rule_in(*op).principal();
    rule_change made{index, std::nullopt, {}};
    if (rules_.are_on()) made = {index, principal, rules_.of(principal)};
    if (!resources::access::change(rules_, *op, version_).value_or(false) || !since_) return false;
    changes_.push_back(std::move(made));
    return true;
  }
  const auto op = resources::decode_op_as<rule_machine::commands, proto::Clear>(operation);
  if (!op || !since_) return false;
  rule_change made{index, std::nullopt, rules_};
  if (resources::access::change(rules_, *op).value_or(false)) changes_.push_back(std::move(made));
  return false;
}

std::vector<revocation> rule_enforcer::revocations(
    const session_table& sessions,
    const resources::directory& names,
    const resources::command_planner& types) const {
  const rule_change& last = changes_.back();
  std::vector<revocation> all;
  for (const auto& [session, used] : names.used()) {
    const std::string principal = principal_of(sessions, session);
    if (session.is_none() || principal != last.principal.value_or(principal)) continue;
    for (const resources::resource_number number : used) {
      const auto& [name, type, users] = names.at(number);
      const access_level now = rules_.level(principal, name);
      const bool is_lower = now < access_level::write && now < last.before.level(principal, name);
      if (!is_lower || name == resources::access::system_name) continue;
      const bool may_read = now == access_level::read;
      if (may_read
          && types.make(type)->on_revocation() != resources::revocation_support::ends_waits)
        continue;
      all.push_back(
          {session, number, {denial_text(principal, may_read ? "write" : "read", name), may_read}});
    }
  }
  return all;
}

void rule_enforcer::note_expiry(const session_table& sessions, session_id session, index_t index) {
  expiries_.try_emplace(session, expiry{index, principal_of(sessions, session)});
}

// The answer must not depend on where the run ends. Timers fire before the command of their entry.
bool rule_enforcer::hides(
    const session_table& sessions, session_id to, const std::string& resource, index_t at) const {
  if (!since_ || at <= *since_ || (!rules_.are_on() && changes_.empty())) return false;
  if (planted(bug::event_without_rule)) return false;
  const auto expiring = expiries_.find(to);
  const bool was_open = expiring != expiries_.end() && at <= expiring->second.index;
  const std::string principal = was_open ? expiring->second.principal : principal_of(sessions, to);
  for (const rule_change& later : changes_) {
    if (later.index >= at && principal == later.principal.value_or(principal))
      return !later.before.may_read(principal, resource);
  }
  return !rules_.may_read(principal, resource);
}

void rule_enforcer::end_run() {
  changes_.clear();
  expiries_.clear();
}

}  // namespace atomix::actors
