// SPDX-License-Identifier: Apache-2.0
#include "sim/service/cluster/server_programs.hpp"

#include "actors/rules/features.hpp"
#include "actors/rules/format_1.hpp"
#include "sim/service/cluster/tiny_machines.hpp"

#include "resources/access/machine.hpp"

#include <absl/strings/match.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

/// Returns the types that a log of format 1 lacks, with their versions.
std::set<std::string> types_after_format_1(const resources::machine_registry& machines) {
  std::set<std::string> features;
  for (const std::string& type : machines.type_names()) {
    if (actors::format_1::has(actors::feature_of_type(type))) continue;
    const resources::type_version newest = machines.make(type)->own_version();
    for (resources::type_version version = 0; version <= newest; ++version)
      features.insert(actors::feature_of_version(type, version));
  }
  return features;
}

}  // namespace

certificate certificate_for(const actors::replica_setup& setup) {
  if (!setup.tls) return {};
  return {setup.shared_name.empty() ? setup.name : setup.shared_name, setup.listen.host};
}

server_programs::server_programs(const cluster_options& options, program_machines machines)
    : newer_(std::move(machines.newer)),
      older_(options.older_types != 0 && machines.older ? *std::move(machines.older) : newer_) {
  if (options.tiny_limits != 0) {
    newer_ = with_tiny_types(std::move(newer_));
    older_ = with_tiny_types(std::move(older_));
  }
  if (options.has_rules()) newer_ = resources::access::with_rules(std::move(newer_));
  features_ = actors::logged_features(actors::features_of(newer_));
  if (options.older_programs == 0) return;
  if (options.older_types == 0 || options.format_1 != 0) withheld_ = newest_features();
  // Otherwise the first call of such a type would end format 1, before any replica is upgraded.
  if (options.format_1 != 0) withheld_.merge(types_after_format_1(older_));
  const std::set<std::string> older = actors::features_of(older_);
  for (const std::string& feature : features_)
    if (withheld_.contains(feature) || !older.contains(feature)) added_.insert(feature);
  off_at_first_ = added_;
  // Both programs have these, but a data directory whose upgrade was never finished does not.
  if (!withheld_.empty()) {
    off_at_first_.insert(
        {actors::feature_balance_goal, actors::feature_kinds, actors::feature_successors});
  }
}

void server_programs::make_older(actors::replica_setup& setup) const {
  setup.registry = older_;
  setup.withheld = withheld_;
}

bool server_programs::is_lack_of_feature(const absl::Status& why) const {
  const auto is_named = [&why](const std::string& feature) {
    return absl::StrContains(why.message(), "'" + feature + "', which this program does not have");
  };
  return absl::IsFailedPrecondition(why) && std::ranges::any_of(added_, is_named);
}

}  // namespace atomix::sim
