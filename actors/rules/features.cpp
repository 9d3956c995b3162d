// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/features.hpp"

#include "actors/rules/format_1.hpp"

#include "resources/handle/missing_feature.hpp"
#include "resources/host/machine_registry.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <array>

namespace atomix::actors {
namespace {

// Parts of the protocol that every member has. A member of 0.13.0 uses them only with peers whose
// hello names them. The log does not record them.
constexpr std::array protocol_features{
    "takes over leadership",
    "compares quiet states",
    "reports room",
    "grants reads",
    "relays clients",
    "tells its time"};

}  // namespace

std::string feature_of_type(const std::string& type) {
  return "type " + type;
}

std::string feature_of_version(const std::string& type, resources::type_version version) {
  if (version == 0) return feature_of_type(type);
  // Commit 21483d5 has this version, and uses it without a feature of its own.
  if (type == "map" && version == 1) return feature_format_2;
  return absl::StrCat("version ", version, " of ", type);
}

// It sorts behind the type itself, so a member that lacks both is told of the type.
std::string feature_of_listeners(const std::string& type) {
  return "typed events of " + type;
}

bool is_listener_feature(const std::string& feature) {
  return feature.starts_with(feature_of_listeners(""));
}

bool is_type_feature(const std::string& feature) {
  return feature.starts_with(feature_of_type(""));
}

bool is_version_feature(const std::string& feature) {
  return feature.starts_with("version ");
}

std::set<std::string> features_of(const resources::machine_registry& machines) {
  std::set<std::string> features{
      feature_compares,
      feature_kinds,
      feature_balance_goal,
      feature_deletion_notices,
      feature_protected_grants,
      feature_format_2,
      feature_keep_alives,
      feature_snapshots,
      feature_successors};
  features.insert(protocol_features.begin(), protocol_features.end());
  for (const std::string& type : machines.type_names()) {
    const auto sample = machines.make(type);
    for (resources::type_version version = 0; version <= sample->own_version(); ++version)
      features.insert(feature_of_version(type, version));
    if (sample->keeps_listeners()) features.insert(feature_of_listeners(type));
  }
  return features;
}

std::set<std::string> logged_features(std::set<std::string> features) {
  features.erase(feature_compares);
  for (const char* feature : protocol_features)
    features.erase(feature);
  return features;
}

bool is_on(const raft::configuration& c, const std::string& feature) {
  return format_1::is_in_use(c) ? format_1::has(feature) : c.features.contains(feature);
}

resources::type_version version_in_force(const raft::configuration& c, const std::string& type) {
  resources::type_version version = 0;
  while (c.features.contains(feature_of_version(type, version + 1)))
    ++version;
  return version;
}

std::string why_not_on(const std::string& feature, const std::vector<std::string>& lacking) {
  return absl::Substitute(
      "$0$1' yet: $2 must first run a program that has it",
      resources::missing_feature_words,
      feature,
      absl::StrJoin(lacking, ", "));
}

}  // namespace atomix::actors
