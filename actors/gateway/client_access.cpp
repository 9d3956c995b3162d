// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/client_access.hpp"

#include "actors/rules/key_rules.hpp"
#include "actors/rules/session_token.hpp"

#include "raft/base/check.hpp"

#include <algorithm>
#include <utility>

namespace atomix::actors {

bool client_access::update(access_guard guard) {
  ATOMIX_CHECK(guard.rules.are_on() || guard.owners.empty(), "sessions have owners only by rules");
  const bool were_on = guard_.rules.are_on();
  guard_ = std::move(guard);
  return !were_on && guard_.rules.are_on();
}

void client_access::update_owners(const applied_output& out) {
  if (!guard_.rules.are_on()) return;
  for (const opened_session& o : out.opened)
    guard_.owners.emplace(o.session, session_token::parse(o.token).principal);
  for (const gone_session& g : out.gone)
    guard_.owners.erase(g.session);
}

bool client_access::knows_rules(const roster& roster, term_t term) const {
  if (!is_enforced()) return true;
  const bool is_learner = std::ranges::any_of(roster.members, [&](const known_member& m) {
    return m.id == roster.mine.id && !m.votes && m.kind != member_kind::passive;
  });
  return !guard_.term.is_none() && guard_.term >= term && !is_learner && !roster.mine.is_new;
}

absl::Status client_access::count(absl::Status verdict) {
  if (!verdict.ok()) ++denied_;
  return verdict;
}

absl::Status client_access::deny_forgery() {
  ++denied_;
  return absl::PermissionDeniedError("the entry is of another session or kind than its request");
}

absl::Status client_access::authorize_opening(
    const std::string& principal, wire::OpenSession& r, bool needs_rule) {
  if (!is_enforced()) return absl::OkStatus();
  r.set_token(session_token{principal, r.token()}.encode());
  r.set_entry(opening_with(r.token(), r.entry()));
  return needs_rule ? count(guard_.check_opening(principal)) : absl::OkStatus();
}

absl::Status client_access::authorize_command(const request_origin& from, std::string& entry) {
  if (!is_enforced()) return absl::OkStatus();
  const bool signs = setup_.tls == tls_mode::require;
  const auto verdict = guard_.authorize(from, entry, setup_.registry, signs);
  if (verdict == access_guard::verdict::denied) ++denied_;
  return verdict == access_guard::verdict::forged ? deny_forgery() : absl::OkStatus();
}

absl::Status client_access::authorize_maintenance(session_id session, const std::string& entry) {
  return !is_enforced() || only_maintains(session, entry) ? absl::OkStatus() : deny_forgery();
}

absl::Status client_access::authorize_query(const std::string& principal, query_order& query) {
  if (!guard_.rules.are_on()) return absl::OkStatus();
  const request_origin from{principal, query.session};
  if (!query.type.empty()) {
    const std::string& caller = query.caller.empty() ? principal : query.caller;
    const bool may_read = guard_.rules.may_read(caller, query.name)
                          || may_read_keys(guard_.rules, caller, query, setup_.registry);
    if (!may_read && caller != principal)
      return count(absl::PermissionDeniedError("permission denied to the caller"));
    return count(guard_.check_query(from, may_read ? nullptr : &query.name));
  }
  query.is_visible = [own = guard_.rules.of(principal), principal](const std::string& name) {
    return own.may_read(principal, name);
  };
  return count(guard_.check_query(from, nullptr));
}

absl::Status client_access::authorize_administration(
    const std::string& principal, const roster& roster, term_t term) {
  if (knows_rules(roster, term)) return count(guard_.check_administrator(principal));
  return count(absl::UnavailableError("this member has not caught up yet: try again"));
}

bool client_access::authorize_event(const std::string& principal, const std::string& resource) {
  if (guard_.rules.may_read(principal, resource)) return true;
  ++denied_;
  return false;
}

}  // namespace atomix::actors
