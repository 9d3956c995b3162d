// SPDX-License-Identifier: Apache-2.0
// Runs the tests of an earlier release. ATOMIX_SWITCH names the switch that a known break needs.
#include <atomix/signals.hpp>
#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>
#include <string_view>

int main(int argc, char** argv) {
  if (const char* const name = std::getenv("ATOMIX_SWITCH")) {
    if (std::string_view{name} != "block_signals_in_callbacks") {
      std::fprintf(stderr, "%s does not know the switch %s\n", __FILE__, name);
      return 2;
    }
    atomix::block_signals_in_callbacks(true);
  }
  testing::InitGoogleTest(&argc, argv);
  return RUN_ALL_TESTS();
}
