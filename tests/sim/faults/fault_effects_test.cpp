// SPDX-License-Identifier: Apache-2.0
#include "sim/world/faults/fault_effects.hpp"

#include <gtest/gtest.h>

namespace atomix::sim {
namespace {

TEST(fault_effects, a_fault_matters_once_and_only_while_it_is_open) {
  fault_effects effects;
  std::uint64_t dropped = 0;
  effects.close(effects.open(fault_kind::ring, has_changed(dropped)));
  effects.open(fault_kind::star, has_changed(dropped));
  ++dropped;
  effects.poll();
  effects.close_all();
  EXPECT_EQ(effects.fired(), (fault_counts{{fault_kind::ring, 1}, {fault_kind::star, 1}}));
  EXPECT_EQ(effects.mattered(), (fault_counts{{fault_kind::star, 1}}));
}

}  // namespace
}  // namespace atomix::sim
