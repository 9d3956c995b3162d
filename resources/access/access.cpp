// SPDX-License-Identifier: Apache-2.0
#include "resources/access/access.hpp"

#include "resources/access/machine.hpp"
#include "resources/handle/reply.hpp"

#include <utility>

namespace atomix {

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
  resources::access::proto::Set op;
  op.mutable_rule()->set_principal(rule.principal);
  op.mutable_rule()->set_prefix(rule.prefix);
  op.mutable_rule()->set_level(static_cast<std::uint32_t>(rule.level));
  return command<bool>(
      resources::encode_op<resources::access::machine::commands>(op),
      resources::reading<bool, resources::access::proto::Changed>(
          [](const auto& reply) { return reply.yes(); }));
}

future<bool> access_control::revoke(const std::string& principal, const std::string& prefix) const {
  return allow({principal, access_level::none, prefix});
}

future<std::vector<access_rule>> access_control::list() const {
  return query<std::vector<access_rule>>(
      resources::encode_op<resources::access::machine::queries>(resources::access::proto::List{}),
      consistency::atomic,
      resources::reading<std::vector<access_rule>, resources::access::proto::Rules>([](const auto&
                                                                                           reply) {
        std::vector<access_rule> all;
        for (const auto& rule : reply.rules())
          all.push_back({rule.principal(), static_cast<access_level>(rule.level()), rule.prefix()});
        return all;
      }));
}

}  // namespace atomix
