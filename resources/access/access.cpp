// SPDX-License-Identifier: Apache-2.0
#include "resources/access/access.hpp"

#include "resources/access/machine.hpp"
#include "resources/handle/reply.hpp"

#include <utility>

namespace atomix {

namespace rules_proto = resources::access::proto;

std::string_view to_string(access_level level) {
  switch (level) {
    case access_level::none:
      break;
    case access_level::read:
      return "read";
    case access_level::write:
      return "write";
    case access_level::own:
      return "own";
  }
  return "none";
}

access_control::access_control(std::shared_ptr<invoker> session)
    : handle(std::move(session), resources::access::system_name, resources::access::system_name) {}

future<bool> access_control::allow(const access_rule& rule) const {
  rules_proto::Set op;
  const bool is_exact = rule.level != access_level::none && !rule.is_prefix
                        && !resources::access::looks_like_prefix(rule.prefix);
  rules_proto::Rule& sent = is_exact ? *op.mutable_exact_rule() : *op.mutable_rule();
  sent.set_principal(rule.principal);
  sent.set_prefix(rule.prefix);
  sent.set_level(static_cast<std::uint32_t>(rule.level));
  // A leader of 0.13.0 calls every exact rule malformed.
  const bool needs_version = is_exact && resources::access::check_form(op).ok();
  return command<bool>(
      resources::encode_op<resources::access::machine::commands>(op),
      [needs_version](const absl::StatusOr<outcome>& reply) -> absl::StatusOr<bool> {
        if (needs_version && absl::IsInvalidArgument(reply.status()))
          return resources::access::exact_rules_are_off();
        return resources::yes_or_no<rules_proto::Changed>(reply);
      });
}

future<bool> access_control::revoke(const std::string& principal, const std::string& prefix) const {
  return allow({principal, access_level::none, prefix});
}

future<bool> access_control::clear() const {
  return command<resources::access::machine>(
      rules_proto::Clear{}, resources::yes_or_no<rules_proto::Changed>);
}

future<std::vector<access_rule>> access_control::list() const {
  return query<resources::access::machine>(
      rules_proto::List{},
      consistency::atomic,
      resources::reading<rules_proto::Rules>([](const auto& reply) {
        std::vector<access_rule> all;
        for (const auto& rule : reply.rules()) {
          const auto level = static_cast<access_level>(rule.level());
          all.push_back({rule.principal(), level, rule.prefix(), true});
        }
        for (const std::uint32_t position : reply.exact())
          if (position < all.size()) all[position].is_prefix = false;
        return all;
      }));
}

}  // namespace atomix
