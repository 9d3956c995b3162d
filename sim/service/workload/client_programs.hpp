// SPDX-License-Identifier: Apache-2.0
/// \file What the clients of our cluster do, and the resource types that its replicas know.
#pragma once

#include "sim/run/system_under_test.hpp"
#include "sim/service/history/client_history.hpp"
#include "sim/service/resources/operation_words.hpp"
#include "sim/service/workload/workload.hpp"

#include "resources/host/machine_registry.hpp"

#include <cstddef>
#include <memory>

namespace atomix::sim {

/// It is either the catalog with the built-in programs, or a user's experiment.
class client_programs : public virtual system_under_test {
 public:
  /// Returns the types that the replicas and the replay of their log know.
  [[nodiscard]] virtual resources::machine_registry machines() = 0;
  /// Returns the types that the replicas know before an upgrade.
  [[nodiscard]] virtual resources::machine_registry older_machines() { return machines(); }
  /// Creates the program at `position` in `system_description::programs`, for one client.
  [[nodiscard]] virtual std::unique_ptr<program> make_program(
      std::size_t position, program_parts parts, client_holdings& holdings) = 0;
  /// Returns how reports describe the operations of types that are not in the catalog.
  [[nodiscard]] virtual more_words words() const { return {}; }
  /// Called just before `judge`, with the calls of all handles. `book` outlives that.
  virtual void see_calls(const client_history& /*book*/) {}

  /// Creates the cluster; see run/cluster_system.cpp.
  [[nodiscard]] std::unique_ptr<deployment> deploy(const run_parts& parts) final;
};

}  // namespace atomix::sim
