// SPDX-License-Identifier: Apache-2.0
#include "actors/replica_start.hpp"

#include "raft/base/prng.hpp"
#include "raft/core/configuration.hpp"
#include "raft/storage/identity.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <set>
#include <utility>

namespace atomix::actors {
namespace {

/// Where others reach this member: as it was told, or as the log remembers.
std::string address_of(const replica_setup& setup, const log_of_members& known, node_id self) {
  if (!setup.address.empty()) return setup.address;
  for (const auto& m : setup.members)
    if (m.name == setup.name) return m.address.to_string();
  if (known.last) {
    const auto facts = known.last->members.find(self);
    if (facts != known.last->members.end()) return facts->second.address;
  }
  return setup.listen.to_string();
}

}  // namespace

absl::Status check_members(const replica_setup& setup) {
  std::set<std::string> names;
  for (const auto& m : setup.members) {
    if (!names.insert(m.name).second)
      return absl::InvalidArgumentError(absl::StrCat("member '", m.name, "' is listed twice"));
  }
  if (names.empty() || names.contains(setup.name)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("'", setup.name, "' is not in the list of members: it must name itself there"));
}

absl::Status check_start(const world& outside, const replica_setup& setup) {
  if (!setup.members.empty() || !setup.join.empty()) return absl::OkStatus();
  const auto known = raft::read_identity(*outside.files, setup.directory);
  if (!known.ok()) return known.status();
  if (known->has_value()) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      "the list of members is empty, and ",
      setup.directory,
      " is no data directory yet: a new member needs the list, or members to join"));
}

std::string fresh_uuid(std::uint64_t seed) {
  prng random{seed ^ 0x75756964ULL};
  const auto a = random.next();
  return uuid_of(a, random.next());
}

log_of_members configurations_in(const raft::recovered_state& recovered) {
  log_of_members found;
  if (!recovered.start.configured.is_none()) found.first = found.last = recovered.start.members;
  for (const raft::entry& e : recovered.entries) {
    if (e.kind != raft::entry_kind::configuration) continue;
    auto c = raft::decode_configuration(e.data.view());
    if (!c.ok()) continue;
    if (!found.first) found.first = *c;
    found.last = *std::move(c);
  }
  return found;
}

node_id number_of(const replica_setup& setup, const raft::opened_log& found) {
  return id_of(found.made_in == 1 ? setup.name : found.uuid);
}

raft::options core_options(
    const world& outside,
    const replica_setup& setup,
    const raft::opened_log& found,
    const log_of_members& known) {
  auto options = setup.timing;
  options.self = number_of(setup, found);
  options.initial = {};
  if (found.made_in == 1 && known.first) options.initial.voters = known.first->voters;
  if (found.made_in == 1 && !known.first) {
    for (const auto& m : setup.members)
      options.initial.voters.insert(id_of(m.name));
  }
  options.seed = outside.seed ^ options.self.value();
  return options;
}

membership_setup members_to_begin_with(
    const replica_setup& setup, const raft::opened_log& found, const log_of_members& known) {
  membership_setup m;
  m.self = number_of(setup, found);
  m.name = setup.name;
  m.uuid = found.uuid;
  m.address = address_of(setup, known, m.self);
  m.features = {feature_takes_over, feature_format_2, feature_keep_alives, feature_snapshots};
  for (const std::string& type : setup.registry.type_names())
    m.features.insert(feature_of_type(type));
  for (const std::string& feature : setup.withheld)
    m.features.erase(feature);
  m.limits = setup.sessions.by_name();
  // The same at each attempt: a power cut may undo the first one.
  m.new_cluster = fresh_uuid(id_of(found.uuid).value());
  for (const auto& listed : setup.members) {
    const node_id number = found.made_in == 1 ? id_of(listed.name) : node_id{};
    m.listed.push_back({number, listed.name, listed.address.to_string()});
  }
  m.joins = !setup.join.empty();
  m.may_found = !setup.no_new_cluster;
  m.replaces = setup.replaces;
  return m;
}

std::string compare_lists(const replica_setup& setup, const log_of_members& known) {
  if (!known.last || setup.members.empty()) return {};
  std::set<std::string> listed;
  for (const auto& m : setup.members)
    listed.insert(m.name);
  std::set<std::string> members;
  for (const auto& [id, facts] : known.last->members)
    members.insert(facts.name);
  if (listed == members) return {};
  return absl::StrCat(
      "the cluster has the members ",
      absl::StrJoin(members, ", "),
      "; the list names ",
      absl::StrJoin(listed, ", "),
      ", which changes nothing. To add a member, start it with --join; to remove one, use: atomix "
      "member remove NAME");
}

}  // namespace atomix::actors
