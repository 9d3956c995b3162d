// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/access_guard.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/rules/key_rules.hpp"

#include "resources/access/machine.hpp"
#include "resources/session.pb.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

namespace atomix::actors {
namespace {

using rule_commands = resources::access::machine::commands;
using resources::access::system_name;

absl::Status denial(const std::string& principal, const std::string& what) {
  return absl::PermissionDeniedError(
      absl::Substitute(
          "permission denied: $0 $1 (see atomix access --help)",
          principal.empty() ? "a client without a certificate"
                            : absl::StrCat("'", escaped(principal), "'"),
          what));
}

absl::Status check_command(
    const access_guard& guard,
    const std::string& principal,
    const log::Command& c,
    const resources::machine_registry& machines) {
  const bool deletes = c.operation().empty();
  // This applies even while there are no rules, because the first one may be in flight.
  if (c.type() == system_name && (deletes || c.resource() != system_name))
    return denial(principal, "may neither delete the rules nor create others");
  if (!guard.rules.are_on()) return absl::OkStatus();
  if (c.resource() == system_name) return guard.check_administrator(principal);
  const access_level level = guard.rules.level(principal, c.resource());
  if (level >= (deletes ? access_level::own : access_level::write)) return absl::OkStatus();
  const auto host = machines.make(c.type());
  const bool reads = host != nullptr && host->only_reads(c.operation());
  if (resources::access::permits(level, host.get(), c.operation())) return absl::OkStatus();
  // Only the applier tells a machine who the tenant is.
  if (!guard.checks_events
      && may_write_keys(guard.rules, principal, c.resource(), host.get(), c.operation()))
    return absl::OkStatus();
  const char* const verb = reads ? "read" : "write";
  return denial(
      principal,
      absl::StrCat("may not ", deletes ? "delete" : verb, " '", escaped(c.resource()), "'"));
}

}  // namespace

bool access_guard::owns(const request_origin& from) const {
  if (!rules.are_on()) return true;
  const auto owner = owners.find(from.session);
  return owner != owners.end() && !from.principal.empty() && owner->second == from.principal;
}

absl::Status access_guard::check_opening(const std::string& principal) const {
  if (!rules.are_on() || rules.by_principal.contains(principal)) return absl::OkStatus();
  return denial(principal, "has no access rule");
}

absl::Status access_guard::check_query(
    const request_origin& from, const std::string* resource) const {
  if (!owns(from)) return denial(from.principal, "does not own this session");
  if (resource == nullptr || rules.may_read(from.principal, *resource)) return absl::OkStatus();
  if (*resource == system_name) return check_administrator(from.principal);
  return denial(from.principal, absl::StrCat("may not read '", escaped(*resource), "'"));
}

absl::Status access_guard::check_administrator(const std::string& principal) const {
  return rules.is_administrator(principal) ? absl::OkStatus()
                                           : denial(principal, "is no administrator");
}

access_guard::verdict access_guard::authorize(
    const request_origin& from,
    std::string& entry,
    const resources::machine_registry& machines,
    bool signs) const {
  log::Entry e;
  if (!e.ParseFromString(entry) || !e.has_command()
      || e.command().session() != from.session.value())
    return verdict::forged;
  log::Command& c = *e.mutable_command();
  if (!c.caller().empty()
      && (!from.may_name_callers || c.type() != resources::access::type_with_callers))
    return verdict::forged;
  const absl::Status allowed =
      check_command(*this, c.caller().empty() ? from.principal : c.caller(), c, machines);
  if (!allowed.ok()) {
    resources::access::proto::Deny refusal;
    refusal.set_reason(std::string(allowed.message()));
    c.set_resource(system_name);
    c.set_type(system_name);
    c.set_operation(resources::encode_op<rule_commands>(refusal));
    e.DiscardUnknownFields();
    entry = e.SerializeAsString();
    return verdict::denied;
  }
  if (c.type() != system_name) return verdict::allowed;
  namespace proto = resources::access::proto;
  if (auto change = resources::decode_op_as<rule_commands, proto::Set>(c.operation())) {
    change->set_by(signs ? from.principal : "");
    c.set_operation(resources::encode_op<rule_commands>(*change));
  } else if (auto clear = resources::decode_op_as<rule_commands, proto::Clear>(c.operation())) {
    clear->set_by(from.principal);
    c.set_operation(resources::encode_op<rule_commands>(*clear));
  } else if (auto set = resources::decode_op_as<rule_commands, proto::SetPassword>(c.operation())) {
    set->set_by(from.principal);
    c.set_operation(resources::encode_op<rule_commands>(*set));
  } else {
    return verdict::forged;
  }
  entry = e.SerializeAsString();
  return verdict::allowed;
}

bool only_maintains(session_id session, const std::string& entry) {
  log::Entry e;
  if (!e.ParseFromString(entry)) return false;
  if (e.has_keep_alive()) return e.keep_alive().session() == session.value();
  return e.has_close_session() && e.close_session().session() == session.value();
}

std::string opening_with(const std::string& token, const std::string& entry) {
  log::Entry asked;
  log::Entry written;
  written.mutable_open_session()->set_token(token);
  if (asked.ParseFromString(entry))
    written.mutable_open_session()->set_timeout_ms(asked.open_session().timeout_ms());
  return written.SerializeAsString();
}

}  // namespace atomix::actors
