// SPDX-License-Identifier: Apache-2.0
// The protocol in the simulator.
#include <atomix/testing.hpp>

#include <iostream>

#include "protocol.hpp"

atomix::testing::experiment replicated_register() {
  return atomix::testing::experiment{}
      .without_cluster()
      .nodes("primary", 1, primary)
      .nodes("backup", 1, backup)
      .nodes("user", 1, user, {.faults = false})
      .linearizable("register", "register", 0);
}

int main() {
  const atomix::testing::result result = atomix::testing::check(replicated_register);
  std::cout << result;
  return result.ok() ? 0 : 1;
}
