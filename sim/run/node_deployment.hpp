// SPDX-License-Identifier: Apache-2.0
/// \file The deployment of a system that has only nodes.
#pragma once

#include "sim/run/deployment.hpp"

#include <functional>

namespace atomix::sim {

/// Puts the program of its role on each node. `next_opener` is called once for each, in order.
void place_nodes(
    std::span<const process_program> programs,
    user_processes& into,
    const std::function<session_opener()>& next_opener);

class node_deployment final : public deployment {
 public:
  explicit node_deployment(const run_parts& parts)
      : faults_(parts.world, parts.network, parts.what.hosts()) {}

  [[nodiscard]] fault_actions& faults() override { return faults_; }
  void place(
      std::span<const process_program> programs,
      user_processes& into,
      node_faults& faults_of_nodes) override;
  void describe_writes(recorder& record, const message_describer& of_users) override;

 private:
  fault_actions faults_;
};

}  // namespace atomix::sim
