// SPDX-License-Identifier: Apache-2.0
#include "actors/gateway/feature_gate.hpp"

#include "resources/machine/listener_command.hpp"

#include <algorithm>
#include <utility>

namespace atomix::actors {

void feature_gate::update(pending_features now) {
  pending_ = std::move(now);
  is_open_ = std::ranges::none_of(pending_, [](const auto& each) {
    return is_type_feature(each.first) || is_version_feature(each.first)
           || is_listener_feature(each.first) || each.first == feature_format_2;
  });
}

feature_gate::verdict feature_gate::check(const std::set<std::string>& needed) const {
  verdict found;
  for (const std::string& feature : needed) {
    const auto lacking = pending_.find(feature);
    if (lacking == pending_.end()) continue;
    if (!lacking->second.empty()) return {{}, why_not_on(feature, lacking->second)};
    found.wanted.insert(feature);
  }
  return found;
}

feature_gate::verdict feature_gate::check(
    const resources::machine_registry& machines,
    const std::string& type,
    resources::operation_kind kind,
    std::string_view operation) {
  if (is_open_) return {};
  resources::type_version first = 0;
  if (const auto* const known = operation.empty() ? nullptr : sample(machines, type)) {
    first = known->version_with(kind, operation);
    // This program does not know the operation, so it must not turn any feature on.
    if (first > known->own_version()) return check({feature_of_version(type, first)});
  }
  std::set<std::string> needed;
  for (resources::type_version version = 0; version <= first; ++version)
    needed.insert(feature_of_version(type, version));
  if (kind == resources::operation_kind::command && resources::listener_command::decode(operation))
    needed.insert(feature_of_listeners(type));
  return check(needed);
}

const resources::machine_host* feature_gate::sample(
    const resources::machine_registry& machines, std::string_view type) {
  if (const auto made = samples_.find(type); made != samples_.end()) return made->second.get();
  if (!machines.knows(type)) return nullptr;
  return samples_.emplace(type, machines.make(type)).first->second.get();
}

void feature_gate::release() {
  for (const retry& again : std::exchange(held_, {}))
    again();
}

}  // namespace atomix::actors
