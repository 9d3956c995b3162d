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

future<bool> access_control::set(const access_rule& rule) const {
  rules_proto::Set op;
  op.mutable_rule()->set_principal(rule.principal);
  op.mutable_rule()->set_prefix(rule.prefix);
  op.mutable_rule()->set_level(static_cast<std::uint32_t>(rule.level));
  return command<resources::access::machine>(op, resources::yes_or_no<rules_proto::Changed>);
}

future<bool> access_control::revoke(const std::string& principal, const std::string& prefix) const {
  return set({principal, access_level::none, prefix});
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
        for (const auto& rule : reply.rules())
          all.push_back({rule.principal(), static_cast<access_level>(rule.level()), rule.prefix()});
        return all;
      }));
}

}  // namespace atomix
