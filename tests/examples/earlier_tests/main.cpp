// SPDX-License-Identifier: Apache-2.0
#include <atomix/signals.hpp>
#include <gtest/gtest.h>

#include <cstdlib>

int main(int argc, char** argv) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread has started
  if (std::getenv("BLOCK_SIGNALS_IN_CALLBACKS") != nullptr)
    atomix::block_signals_in_callbacks(true);
  testing::InitGoogleTest(&argc, argv);
  return RUN_ALL_TESTS();
}
