// SPDX-License-Identifier: Apache-2.0
// The access rules in the replay of a log.
#include "sim/service/history/reference_key_rules.hpp"
#include "sim/service/history/reference_replay.hpp"

#include "resources/access/machine.hpp"

namespace atomix::sim {

const std::string& reference_replay::principal_of(session_id session, const log::Command& c) const {
  const bool has_caller = !c.caller().empty() && c.type() == resources::access::type_with_callers;
  return has_caller ? c.caller() : sessions_.at(session).principal;
}

access_level reference_replay::level_of(session_id session, const log::Command& c) const {
  const char* const rules = resources::access::system_name;
  if (c.resource() == rules || version_of(rules) == 0) return access_level::own;
  return rules_.after(applied_, principal_of(session, c), c.resource());
}

bool reference_replay::is_tenant(session_id session, const log::Command& c) const {
  return c.type() == resources::access::type_with_callers
         && level_of(session, c) < access_level::write
         && key_rules_admit(
             rules_.of(applied_, principal_of(session, c)), {c.resource(), false, c.operation()});
}

bool reference_replay::is_permitted(access_level level, const log::Command& c) const {
  if (level == access_level::own) return true;
  const auto sample = make(c.type());
  if (sample == nullptr) return true;  // the command fails for its unknown type
  if (c.operation().empty()) return false;
  if (level == access_level::write) return true;
  return sample->only_reads(c.operation())
         && (level == access_level::read || sample->undoes(c.operation()));
}

// The state machine of the access rules decides whether the change is accepted.
void reference_replay::change_rules(resource& r, const reference_command& c) {
  namespace proto = resources::access::proto;
  using commands = resources::access::machine::commands;
  run(r);
  if (c.code != absl::StatusCode::kOk) return;
  if (resources::decode_op_as<commands, proto::Clear>(c.operation)) return rules_.clear(applied_);
  const auto op = resources::decode_op_as<commands, proto::Set>(c.operation);
  if (!op) return;
  const proto::Rule& rule = op->has_rule() ? op->rule() : op->exact_rule();
  rules_.set(
      applied_,
      {rule.principal(), static_cast<access_level>(rule.level()), rule.prefix(), op->has_rule()});
  for (const auto& each : resources_) {
    for (const session_id user : each->deleted ? std::set<session_id>{} : each->users) {
      const reference_session& s = sessions_.at(user);
      const std::string principal = s.let_go ? "" : s.principal;
      const access_level now = rules_.after(applied_, principal, each->name);
      if (each.get() == &r || now >= access_level::write) continue;
      if (now < rules_.before(applied_, principal, each->name))
        each->tasks.push_back({resources::task_kind::revoked, applied_, user, 0, {}});
    }
  }
}

}  // namespace atomix::sim
