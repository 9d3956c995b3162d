// SPDX-License-Identifier: Apache-2.0
#include "resources/access/machine.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <utility>

namespace atomix::resources::access {
namespace {

constexpr std::size_t text_bytes_max = 1024;
constexpr auto own_level = static_cast<std::uint32_t>(access_level::own);

absl::Status check_change(const rules& all, const proto::SetPassword& op) {
  constexpr std::uint32_t iterations_max = 10'000'000;
  const proto::Password& next = op.password();
  if (!all.is_administrator(op.by()))
    return absl::PermissionDeniedError("Only administrators may change passwords.");
  const bool is_usable =
      next.public_key().empty() || (next.iterations() > 0 && next.iterations() <= iterations_max);
  if (is_usable && !next.principal().empty() && next.principal().find('\0') == std::string::npos
      && std::max({next.principal().size(), next.salt().size(), next.public_key().size()})
             <= text_bytes_max)
    return absl::OkStatus();
  return absl::InvalidArgumentError("A password needs a name of at most 1024 bytes, and a hash.");
}

absl::Status check_change(const rules& all, const proto::Set& op) {
  if (absl::Status valid = check_form(op); !valid.ok()) return valid;
  const proto::Rule& rule = rule_in(op);
  const std::string& name = rule.principal();
  if (op.by().empty()) {
    return absl::FailedPreconditionError(
        "Access rules need TLS: run all servers with --tls require.");
  }
  // Checked again in log order: the gateway does not see changes that are still in flight.
  if (!all.is_administrator(op.by()))
    return absl::PermissionDeniedError("Only administrators may change rules.");
  const bool makes_administrator = rule.prefix().empty() && rule.level() == own_level;
  if (!all.are_on()) {
    if (rule.level() == 0 || (makes_administrator && name == op.by())) return absl::OkStatus();
    return absl::FailedPreconditionError(
        absl::Substitute(
            "The first rule must make you an administrator: allow '$0' to own the empty prefix.",
            op.by()));
  }
  if (makes_administrator || !rule.prefix().empty()) return absl::OkStatus();
  for (const auto& [other, granted] : all.by_principal)
    if (other != name && all.is_administrator(other)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("'", name, "' is the last administrator: add another one first."));
}

/// Whether each needed range lies within one of the given ones.
bool cover(const std::vector<key_range>& given, const std::vector<key_range>& needed) {
  return std::ranges::all_of(needed, [&given](const key_range& range) {
    return std::ranges::any_of(
        given, [&range](const key_range& rule) { return rule.covers(range); });
  });
}

}  // namespace

absl::StatusOr<bool> change(rules& all, const proto::Set& op, type_version version) {
  if (sets_exact_rule(op) && version < 3) return exact_rules_are_off();
  if (absl::Status valid = check_change(all, op); !valid.ok()) return valid;
  const std::string& principal = rule_in(op).principal();
  const std::string& text = rule_in(op).prefix();
  const auto level = static_cast<access_level>(rule_in(op).level());

  auto& granted = all.by_principal[principal];
  const bool has_other_level = std::exchange(granted[text], level) != level;
  if (level == access_level::none) granted.erase(text);
  if (granted.empty()) all.by_principal.erase(principal);

  auto& exact = all.exact[principal];
  const bool has_other_kind = sets_exact_rule(op) && level != access_level::none
                                  ? exact.insert(text).second
                                  : exact.erase(text) > 0;
  if (exact.empty()) all.exact.erase(principal);
  return has_other_level || has_other_kind;
}

absl::StatusOr<bool> change(rules& all, const proto::Clear& op) {
  if (!all.is_administrator(op.by()))
    return absl::PermissionDeniedError("Only administrators may change rules.");
  return std::exchange(all, {}).are_on();
}

bool permits(access_level level, const machine_host* sample, std::string_view operation) {
  if (level >= (operation.empty() ? access_level::own : access_level::write)) return true;
  const bool reads = sample != nullptr && sample->only_reads(operation);
  return reads && (level == access_level::read || sample->undoes(operation));
}

bool permits_keys(
    const rules& all,
    const std::string& principal,
    std::string_view resource,
    const std::optional<used_keys>& used,
    access_level least) {
  const auto own = all.by_principal.find(principal);
  if (!used || own == all.by_principal.end() || resource == system_name) return false;
  const std::string start = std::string{resource} + ':';
  used_keys granted;
  for (const auto& [text, level] : own->second) {
    const bool is_exact = all.is_exact(principal, text);
    if (text.starts_with(start)) {
      const std::string key = text.substr(start.size());
      granted.read.push_back(is_exact ? key_range{key} : key_range::prefix(key));
    } else if (is_exact ? text == resource : start.starts_with(text)) {
      granted.read.push_back(key_range::all());
    } else {
      continue;
    }
    if (level >= access_level::write) granted.written.push_back(granted.read.back());
  }
  if ((least == access_level::read ? granted.read : granted.written).empty()) return false;
  return cover(granted.read, used->read) && cover(granted.written, used->written);
}

void machine::apply(commit_context& c, const proto::Set& op) {
  answer(c, change(rules_, op, c.version()));
}

void machine::apply(commit_context& c, const proto::Clear& op) {
  answer(c, change(rules_, op));
}

void machine::apply(commit_context& c, const proto::SetPassword& op) {
  constexpr std::size_t passwords_max = 1'000;
  if (absl::Status valid = check_change(rules_, op); !valid.ok()) return c.fail(valid);
  const proto::Password& next = op.password();
  if (next.public_key().empty()) return answer(c, passwords_.erase(next.principal()) > 0);
  if (passwords_.size() >= passwords_max && !passwords_.contains(next.principal()))
    return c.fail(absl::ResourceExhaustedError("There are 1000 passwords, which is the limit."));
  passwords_[next.principal()] = {next.salt(), next.iterations(), next.public_key()};
  answer(c, true);
}

void machine::answer(commit_context& c, const absl::StatusOr<bool>& has_changed) {
  if (!has_changed.ok()) return c.fail(has_changed.status());
  if (*has_changed) {
    changed_ = c.index();
    c.touched(system_name, changed_.value());
  }
  c.reply(yes_or_no_reply<proto::Changed>(*has_changed));
}

void machine::apply(commit_context& c, const proto::Deny& op) {
  c.fail(absl::PermissionDeniedError(op.reason()));
}

void machine::list_logins(query_context& c, const proto::List& op) const {
  proto::Rules reply;
  proto::Logins& logins = *reply.mutable_logins();
  logins.set_last_change(changed_.value());
  if (op.has_known_change() && op.known_change() == changed_.value()) {
    c.wait(key_range::all());
    return c.reply(reply);
  }
  logins.set_has_rules(rules_.are_on());
  for (const auto& [principal, each] : passwords_) {
    proto::Password& listed = *logins.add_passwords();
    listed.set_principal(principal);
    listed.set_salt(each.salt);
    listed.set_iterations(each.iterations);
    listed.set_public_key(each.public_key);
  }
  c.reply(reply);
}

void machine::query(query_context& c, const proto::List& op) const {
  if (op.logins()) return list_logins(c, op);
  proto::Rules reply;
  for (const auto& [principal, granted] : rules_.by_principal) {
    for (const auto& [prefix, level] : granted) {
      if (rules_.is_exact(principal, prefix))
        reply.add_exact(static_cast<std::uint32_t>(reply.rules_size()));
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
