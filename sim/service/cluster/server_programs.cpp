// SPDX-License-Identifier: Apache-2.0
#include "sim/service/cluster/server_programs.hpp"

#include "actors/rules/features.hpp"
#include "sim/service/cluster/tiny_machines.hpp"

#include "resources/access/machine.hpp"

#include <absl/strings/match.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {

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
  if (options.format_1 != 0) withheld_.insert(actors::feature_format_2);
  const std::set<std::string> older = actors::features_of(older_);
  for (const std::string& feature : features_)
    if (withheld_.contains(feature) || !older.contains(feature)) added_.insert(feature);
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
