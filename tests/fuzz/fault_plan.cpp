// SPDX-License-Identifier: Apache-2.0
// A fault plan, for `atomix sim --plan`.
#include "sim/world/plans/fitted_plan.hpp"

#include "tests/fuzz/target.hpp"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace atomix;
  const auto file = sim::parse_plan(std::string{fuzz::text_of(data, size)}, "plan.toml");
  for (const bool is_real : {false, true}) {
    const auto plan = sim::fitted_plan::fit(
        file,
        {.is_real = is_real,
         .has_processes = size % 2 == 0,
         .has_cluster = size % 2 == 0,
         .nodes = {{"server1", "server"}, {"server2", "server"}, {"user1", "user", false}}});
    ATOMIX_CHECK(
        plan.ok() || plan.status().message().find("plan.toml") == 0, "an error names the file");
    if (plan.ok()) static_cast<void>((*plan)->faults(prng{size}));
  }
  return 0;
}
