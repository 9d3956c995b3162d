// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_lease.hpp"

#include <gtest/gtest.h>

namespace atomix::actors {

TEST(session_lease_alone, counts_from_the_newest_confirmed_keep_alive_that_was_sent) {
  session_lease lease{100, 2000};
  lease.on_keep_alive(600);
  lease.on_keep_alive(1100);
  EXPECT_EQ(lease.expiry_ms(), 1900U);
  EXPECT_EQ(lease.resend_due_ms(), 2600U);
  lease.on_confirmed(100'000);
  lease.on_confirmed(600);
  EXPECT_EQ(lease.expiry_ms(), 2900U);
  EXPECT_EQ(lease.resend_due_ms(), no_deadline);
}

}  // namespace atomix::actors
