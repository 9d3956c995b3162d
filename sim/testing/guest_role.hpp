// SPDX-License-Identifier: Apache-2.0
/// \file The `program_function` of a role whose nodes run an unmodified program.
#pragma once

#include "sim/guest/settings/role_settings.hpp"
#include "sim/testing/experiment.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace atomix::testing {

class guest_role {
 public:
  /// An error becomes the mistake of the experiment.
  explicit guest_role(absl::StatusOr<guest::role_settings> settings);

  /// Empty if the role can run.
  [[nodiscard]] std::string mistake(const node_options& how) const;
  /// Adds the model of its calls.
  void declare(experiment& in) const;
  [[nodiscard]] std::uint64_t calls_a_second() const;
  [[nodiscard]] bool is_strict() const {
    return settings_->ok() && settings_->value().options.strict;
  }
  /// Null if they are wrong.
  [[nodiscard]] const guest::role_settings* settings() const {
    return settings_->ok() ? &settings_->value() : nullptr;
  }
  /// Notes the node's further commands, names and addresses.
  void describe(sim::user_node& node, bool is_first) const;
  /// Makes the first data of one of the `nodes`. Later runs and child processes reuse them.
  [[nodiscard]] absl::Status prepare(
      const std::vector<sim::user_node>& nodes, std::size_t node) const;
  task<absl::Status> operator()(context& node) const;

 private:
  std::shared_ptr<const absl::StatusOr<guest::role_settings>> settings_;
};

/// Returns null for an ordinary program.
[[nodiscard]] inline const guest_role* guest_in(const program_function& main) {
  return main.target<guest_role>();
}

}  // namespace atomix::testing
