// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/cluster_note.hpp"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>

#include <utility>

namespace atomix::actors {

cluster_note cluster_note::of(
    const raft::configuration& c, const membership_setup& own, const std::string& cluster_name) {
  cluster_note made{c.cluster, cluster_name, own.name, c.voters.size(), {}};
  for (const auto& [id, facts] : c.members)
    if (!own.former_addresses.contains(facts.address)) made.addresses[facts.name] = facts.address;
  made.addresses[own.name] = own.address;
  return made;
}

std::optional<cluster_note> cluster_note::parse(const note_values& values) {
  using two_words = std::pair<std::string, std::string>;
  cluster_note found;
  for (const std::string& line : values) {
    const two_words each = absl::StrSplit(line, absl::MaxSplits(' ', 1));
    if (each.first == "cluster") found.cluster = each.second;
    if (each.first == "cluster-name") found.cluster_name = each.second;
    if (each.first == "name") found.name = each.second;
    if (each.first == "voters" && !absl::SimpleAtoi(each.second, &found.voters))
      return std::nullopt;
    if (each.first == "member")
      found.addresses.insert(two_words{absl::StrSplit(each.second, absl::MaxSplits('=', 1))});
    if (each.first == "admitted") found.is_admitted = true;
  }
  if (found.cluster.empty()) return std::nullopt;
  return found;
}

note_values cluster_note::values() const {
  note_values all{
      "cluster " + cluster,
      "cluster-name " + cluster_name,
      "name " + name,
      absl::StrCat("voters ", voters)};
  for (const auto& [member, address] : addresses)
    all.insert(absl::StrCat("member ", member, "=", address));
  if (is_admitted) all.insert("admitted");
  return all;
}

}  // namespace atomix::actors
