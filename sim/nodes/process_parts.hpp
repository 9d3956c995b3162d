// SPDX-License-Identifier: Apache-2.0
/// \file What users' processes are given by their run.
#pragma once

#include "sim/cluster/cluster.hpp"
#include "sim/workload/system_under_test.hpp"

namespace atomix::sim {

/// All of them outlive the processes.
struct process_parts {
  sim::world& world;
  sim::network& network;
  sim::cluster& cluster;
  sim::findings& findings;
  client_history& book;
  system_under_test& system;
};

}  // namespace atomix::sim
