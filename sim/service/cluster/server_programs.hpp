// SPDX-License-Identifier: Apache-2.0
/// \file The two programs that replicas run: the newer one, and the older one before an upgrade.
/// Both speak the same protocol. The older one lacks only logged features and types.
#pragma once

#include "actors/rules/replica_setup.hpp"
#include "sim/service/cluster/cluster_options.hpp"
#include "sim/world/network/network.hpp"

#include <optional>
#include <set>
#include <string>

namespace atomix::sim {

struct program_machines {
  resources::machine_registry newer = resources::builtin_machines();
  std::optional<resources::machine_registry> older = {};  ///< none: the same as `newer`
};

/// Returns the certificate of a server with these options; none without TLS.
[[nodiscard]] certificate certificate_for(const actors::replica_setup& setup);

enum class program_age : std::uint8_t { newer, older };

class server_programs {
 public:
  server_programs(const cluster_options& options, program_machines machines);

  [[nodiscard]] const resources::machine_registry& machines() const { return newer_; }
  [[nodiscard]] const resources::machine_registry& older_machines() const { return older_; }
  /// The features of the newer version, as the log names them.
  [[nodiscard]] const std::set<std::string>& features() const { return features_; }
  /// The features that the older version lacks. Empty if no replica runs it.
  [[nodiscard]] const std::set<std::string>& added_features() const { return added_; }
  /// The features that the first configuration lacks. They include the added ones.
  [[nodiscard]] const std::set<std::string>& features_off_at_first() const { return off_at_first_; }

  void make_older(actors::replica_setup& setup) const;
  /// Whether the older version has stopped because it lacks a feature.
  [[nodiscard]] bool is_lack_of_feature(const absl::Status& why) const;

 private:
  resources::machine_registry newer_;
  resources::machine_registry older_;
  std::set<std::string> features_;
  std::set<std::string> withheld_;
  std::set<std::string> added_;
  std::set<std::string> off_at_first_;
};

}  // namespace atomix::sim
