// SPDX-License-Identifier: Apache-2.0
#include "sim/service/history/needed_features.hpp"

#include "actors/rules/features.hpp"

#include "resources/machine/listener_command.hpp"

namespace atomix::sim {

std::set<std::string> features_needed_by(
    const resources::machine_registry& machines,
    const std::string& type,
    bool is_query,
    std::string_view operation) {
  const auto host = machines.make(type);
  if (host == nullptr) return {};
  using kind = resources::operation_kind;
  const resources::type_version first =
      operation.empty() ? 0 : host->version_with(is_query ? kind::query : kind::command, operation);
  std::set<std::string> needed;
  for (resources::type_version version = 0; version <= first; ++version)
    needed.insert(actors::feature_of_version(type, version));
  if (!is_query && resources::listener_command::decode(operation))
    needed.insert(actors::feature_of_listeners(type));
  return needed;
}

}  // namespace atomix::sim
