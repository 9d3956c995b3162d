// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/format_1.hpp"

#include "resources/access/machine.hpp"
#include "resources/host/machine_registry.hpp"
#include "resources/session.pb.h"

#include "raft/base/probe.hpp"

namespace atomix::actors::format_1 {

const char* refusal_of_old_program(const peer_hello& mine, node_id to, bool is_listed) {
  if (mine.is_new || !is_in_use(mine))
    return " runs an older program, which cannot tell members apart: upgrade it.";
  if (to != mine.id) return " expects another member: the lists of members differ.";
  return is_listed ? nullptr : " is not in the list of members: start both with the same list.";
}

std::optional<raft::configuration> begin_format_2(
    raft::configuration c,
    const membership_setup& own,
    const std::map<node_id, peer_hello>& connected,
    absl::FunctionRef<bool(const std::string& name)> may_be_absent) {
  if (!own.features.contains(feature_format_2)) return std::nullopt;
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
    if (!hello.features.contains(feature_format_2)) return std::nullopt;
    c.members[m.id] = {hello.uuid, hello.name, hello.address};
    std::erase_if(c.features, [&](const std::string& f) { return !hello.features.contains(f); });
  }
  return c;
}

void hold_back_new_type(std::string& entry) {
  static const std::set<std::string> first{"value", "counter", "map", "lock", "election"};
  log::Entry e;
  if (!e.ParseFromString(entry) || !e.has_command()) return;
  const std::string type = e.command().type();
  const bool is_ours =
      resources::builtin_machines().knows(type) || type == resources::access::system_name;
  if (first.contains(type) || !is_ours) return;
  sometimes(probe::type_held_back);
  e.mutable_command()->set_type(held_back(type));
  entry = e.SerializeAsString();
}

std::string held_back(const std::string& type) {
  return type + ", which can be used once all members run the present version";
}

}  // namespace atomix::actors::format_1
