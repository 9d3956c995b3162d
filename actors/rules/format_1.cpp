// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/format_1.hpp"

#include "resources/access/machine.hpp"
#include "resources/host/machine_registry.hpp"

namespace atomix::actors::format_1 {

std::optional<raft::configuration> begin_format_2(
    raft::configuration c,
    const membership_setup& own,
    const std::map<node_id, peer_hello>& connected,
    absl::FunctionRef<bool(const std::string& name)> may_be_absent) {
  for (const known_member& m : own.listed) {
    if (m.id == own.self) {
      c.members[m.id] = {own.uuid, own.name, own.address};
      continue;
    }
    const auto there = connected.find(m.id);
    if (there == connected.end()) {
      if (!may_be_absent(m.name)) return std::nullopt;
      c.members[m.id] = {{}, m.name, m.address};
      continue;
    }
    const peer_hello& hello = there->second;
    c.members[m.id] = {hello.uuid, hello.name, hello.address};
    std::erase_if(c.features, [&](const std::string& f) { return !hello.features.contains(f); });
  }
  std::erase_if(c.features, is_version_feature);
  return c;
}

bool has(const std::string& feature) {
  static const std::set<std::string> newer = [] {
    auto ours = features_of(resources::access::with_rules(resources::builtin_machines()));
    for (const char* type : {"value", "counter", "map", "lock", "election"})
      ours.erase(feature_of_type(type));
    return ours;
  }();
  return is_type_feature(feature) && !newer.contains(feature);
}

}  // namespace atomix::actors::format_1
