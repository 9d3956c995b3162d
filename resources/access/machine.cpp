// SPDX-License-Identifier: Apache-2.0
#include "resources/access/machine.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::resources::access {

absl::Status machine::check(const proto::Set& op) const {
  constexpr std::size_t text_bytes_max = 1024;
  constexpr auto own = static_cast<std::uint32_t>(access_level::own);
  const proto::Rule& rule = op.rule();
  const std::string& name = rule.principal();
  if (name.empty() || name.size() > text_bytes_max || rule.prefix().size() > text_bytes_max
      || rule.level() > own) {
    return absl::InvalidArgumentError(absl::StrCat(
        "A rule needs a name and a level. Name and prefix have at most ",
        text_bytes_max,
        " bytes."));
  }
  if (op.by().empty()) {
    return absl::FailedPreconditionError(
        "Access rules need TLS: run all servers with --tls require.");
  }
  // Checked again in log order: the gateway does not see changes that are still in flight.
  if (!rules_.is_administrator(op.by()))
    return absl::PermissionDeniedError("Only administrators may change rules.");
  const bool makes_administrator = rule.prefix().empty() && rule.level() == own;
  if (!rules_.are_on()) {
    if (rule.level() == 0 || (makes_administrator && name == op.by())) return absl::OkStatus();
    return absl::FailedPreconditionError(absl::StrCat(
        "The first rule must make you an administrator: allow '",
        op.by(),
        "' to own the empty prefix."));
  }
  if (makes_administrator || !rule.prefix().empty()) return absl::OkStatus();
  for (const auto& [other, granted] : rules_.by_principal)
    if (other != name && rules_.is_administrator(other)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("'", name, "' is the last administrator: add another one first."));
}

void machine::apply(commit_context& c, const proto::Set& op) {
  if (const absl::Status valid = check(op); !valid.ok()) return c.fail(valid);
  const auto level = static_cast<access_level>(op.rule().level());
  auto& granted = rules_.by_principal[op.rule().principal()];
  proto::Changed reply;
  reply.set_yes(std::exchange(granted[op.rule().prefix()], level) != level);
  if (level == access_level::none) granted.erase(op.rule().prefix());
  if (granted.empty()) rules_.by_principal.erase(op.rule().principal());
  if (reply.yes()) changed_ = c.index();
  c.reply(reply);
}

void machine::apply(commit_context& c, const proto::Deny& op) {
  c.fail(absl::PermissionDeniedError(op.reason()));
}

void machine::query(query_context& c, const proto::List&) const {
  proto::Rules reply;
  for (const auto& [principal, granted] : rules_.by_principal) {
    for (const auto& [prefix, level] : granted) {
      proto::Rule& rule = *reply.add_rules();
      rule.set_principal(principal);
      rule.set_prefix(prefix);
      rule.set_level(static_cast<std::uint32_t>(level));
    }
  }
  c.reply(reply);
}

machine_registry with_rules(machine_registry machines) {
  machines.add<machine>();
  return machines;
}

const machine* machine_in(const machine_host& host) {
  const auto* const typed = dynamic_cast<const typed_machine_host<machine>*>(&host);
  return typed == nullptr ? nullptr : &typed->machine();
}

}  // namespace atomix::resources::access
