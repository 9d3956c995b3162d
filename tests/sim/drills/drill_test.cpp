// SPDX-License-Identifier: Apache-2.0
// The simulator's checks watch each drill, and their violations fail its test.
#include "tests/sim/drills/drill.hpp"

#include "resources/handle/callbacks/callback_guard.hpp"

#include "raft/base/check.hpp"

#include <stdexcept>

#include <gtest/gtest-spi.h>

namespace atomix::sim::drill_test {
namespace {

class watched_world : drill_world {
 public:
  watched_world() : drill_world(0) {}
};

// NOLINTNEXTLINE(readability-function-size): EXPECT_THROW alone is nested too deeply
void break_an_invariant() {
  const watched_world watched;
  const bool holds = false;
  EXPECT_THROW(ATOMIX_CHECK(holds, "it holds"), check_abort);
}

void throw_in_a_callback() {
  const watched_world watched;
  resources::run_callback({"A listener"}, [] { throw std::runtime_error{"careless"}; });
}

TEST(the_world_of_a_drill, fails_the_test_if_an_invariant_is_broken) {
  EXPECT_NONFATAL_FAILURE(break_an_invariant(), "invariant: it holds");
}

TEST(the_world_of_a_drill, fails_the_test_if_a_callback_throws) {
  EXPECT_NONFATAL_FAILURE(throw_in_a_callback(), "callbacks do not throw");
}

}  // namespace
}  // namespace atomix::sim::drill_test
