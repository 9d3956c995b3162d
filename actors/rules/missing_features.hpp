// SPDX-License-Identifier: Apache-2.0
/// \file Finds the features that a program lacks to run a member of a cluster.
#pragma once

#include "actors/rules/features.hpp"

#include <set>
#include <string>
#include <vector>

namespace atomix::actors {

/// The features that are on in `c`, and that this program with these types does not have.
[[nodiscard]] inline std::vector<std::string> missing_features(
    const raft::configuration& c, const resources::machine_registry& machines) {
  const std::set<std::string> own = features_of(machines);
  std::vector<std::string> missing;
  for (const std::string& feature : c.features)
    if (!own.contains(feature)) missing.push_back(feature);
  return missing;
}

}  // namespace atomix::actors
