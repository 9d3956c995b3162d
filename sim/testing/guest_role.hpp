// SPDX-License-Identifier: Apache-2.0
/// \file A role whose nodes run an unmodified program. sim/guest implements it.
#pragma once

#include "sim/testing/experiment.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace atomix::testing {

class guest_role {
 public:
  guest_role() = default;
  guest_role(const guest_role&) = delete;
  guest_role& operator=(const guest_role&) = delete;
  virtual ~guest_role() = default;

  /// Empty if the role can run.
  [[nodiscard]] virtual std::string mistake(const node_options& how) const = 0;
  /// Adds the model of its calls.
  virtual void declare(experiment& in) const = 0;
  [[nodiscard]] virtual std::uint64_t calls_a_second() const = 0;
  /// Makes the first data of one of the `nodes`. Later runs and child processes reuse them.
  [[nodiscard]] virtual absl::Status prepare(
      const std::vector<sim::user_node>& nodes, std::size_t node) const = 0;
  [[nodiscard]] virtual task<absl::Status> run(context& node, const node_options& how) const = 0;
};

/// The `program_function` of such a role.
struct guest_program {
  std::shared_ptr<const guest_role> role;
  node_options how = {};

  task<absl::Status> operator()(context& node) const { return role->run(node, how); }
};

/// Returns null for an ordinary program.
[[nodiscard]] inline const guest_role* guest_in(const program_function& main) {
  const auto* const program = main.target<guest_program>();
  return program == nullptr ? nullptr : program->role.get();
}

}  // namespace atomix::testing
