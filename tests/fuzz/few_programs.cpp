// SPDX-License-Identifier: Apache-2.0
// Stands for sim/service/workload/system_under_test.cpp where a scenario is only read: that one
// needs the whole simulator.
#include "sim/service/workload/system_under_test.hpp"

const atomix::sim::system_description& atomix::sim::catalog_description() {
  static const system_description some{{"counter", "lock", "various"}, {}};
  return some;
}
