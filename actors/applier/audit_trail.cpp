// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/audit_trail.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/parse.hpp"

#include "resources/access/machine.hpp"
#include "resources/store/operations.hpp"

#include <absl/strings/str_cat.h>

#include <map>
#include <utility>

namespace atomix::actors {
namespace {

using store_commands = resources::store::operations::commands;
using store_limits = resources::store::proto::Configure;

std::string describe_rule(const resources::access::proto::Set& op) {
  const resources::access::proto::Rule& rule = resources::access::rule_in(op);
  const char* kind = resources::access::sets_exact_rule(op) ? "the name " : "the prefix ";
  // A revocation removes a rule of either kind.
  if (rule.level() == 0 && !resources::access::looks_like_prefix(rule.prefix())) kind = "";
  const std::string whose =
      absl::StrCat(in_quotes(rule.principal()), " for ", kind, in_quotes(rule.prefix()));
  if (rule.level() == 0) return "revoked the rule of " + whose;
  const std::string level{to_string(static_cast<access_level>(rule.level()))};
  return absl::StrCat("set the rule of ", whose, " to ", level);
}

// Of a password, only the name is shown.
std::string describe_access(std::string_view operation) {
  namespace proto = resources::access::proto;
  using commands = resources::access::machine::commands;
  if (const auto op = resources::decode_op_as<commands, proto::Set>(operation))
    return describe_rule(*op);
  if (resources::decode_op_as<commands, proto::Clear>(operation)) return "removed all access rules";
  const auto op = resources::decode_op_as<commands, proto::SetPassword>(operation);
  if (!op) return {};
  return absl::StrCat(
      op->password().public_key().empty() ? "removed" : "set",
      " the password of ",
      in_quotes(op->password().principal()));
}

std::string describe_limits(std::string_view store, std::string_view operation) {
  const auto op = resources::decode_op_as<store_commands, store_limits>(operation);
  if (!op) return {};
  const std::pair<const char*, std::uint64_t> limits[] = {
      {"quota_bytes", op->quota_bytes()},
      {"history_bytes", op->history_bytes()},
      {"keys_max", op->keys_max()},
      {"slice_keys_max", op->slice_keys_max()}};
  std::string given;
  for (const auto& [name, value] : limits)
    if (value != 0) absl::StrAppend(&given, " ", name, "=", value);
  return given.empty() ? ""
                       : absl::StrCat("set limits of the store ", in_quotes(store), ":", given);
}

std::string describe_command(const command_view& c, std::string_view operation) {
  if (operation.empty())
    return absl::StrCat("deleted ", in_quotes(c.resource), " of type ", in_quotes(c.type));
  return c.type == resources::access::system_name ? describe_access(operation)
                                                  : describe_limits(c.resource, operation);
}

bool has_taken_effect(const audited_change& change, const resources::cached_reply& reply) {
  if (reply.code != absl::StatusCode::kOk) return false;
  if (!change.needs_administrator) return true;
  const auto changed = parse<resources::access::proto::Changed>(reply.result);
  return changed && changed->yes();
}

}  // namespace

bool audit_trail::is_store_setting(std::string_view type, char tag) {
  return static_cast<unsigned char>(tag)
             == resources::op_position<store_commands, store_limits>::value
         && type == resources::store::operations::type_name;
}

void audit_trail::add(
    const command_view& c, std::string_view operation, std::string_view principal, index_t index) {
  std::string what = describe_command(c, operation);
  if (what.empty()) return;
  const bool is_access = !operation.empty() && c.type == resources::access::system_name;
  planned_.push_back({index, c.session, std::string{principal}, std::move(what), is_access});
}

std::vector<audited_change> audit_trail::take(const std::vector<session_reply>& replies) {
  if (planned_.empty()) return {};
  // A command that was sent again has a second reply.
  std::map<index_t, const resources::cached_reply*> by_index;
  for (const session_reply& each : replies)
    by_index.emplace(each.reply.index, &each.reply);
  std::erase_if(planned_, [&by_index](const audited_change& each) {
    const auto found = by_index.find(each.index);
    return found == by_index.end() || !has_taken_effect(each, *found->second);
  });
  return std::exchange(planned_, {});
}

}  // namespace atomix::actors
