// SPDX-License-Identifier: Apache-2.0
// Clients add, read and listen in a simulated cluster with faults.
#include "counter.hpp"

#include <atomix/testing_rapidcheck.hpp>
#include <gtest/gtest.h>

TEST(visits, are_linearizable) {
  const auto r = atomix::testing::check(atomix::testing::linearizability_of<visits::counter>());
  ASSERT_TRUE(r.ok()) << r;
}
