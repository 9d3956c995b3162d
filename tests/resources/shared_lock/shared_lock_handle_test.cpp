// SPDX-License-Identifier: Apache-2.0
#include "resources/shared_lock/shared_lock.hpp"

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

using namespace std::chrono_literals;

struct shared_lock_handle : handle_fixture {
  shared_lock here{mine, "name"};
  shared_lock there{yours, "name"};
};

TEST_F(shared_lock_handle, readers_share_it_and_do_not_overtake_a_writer) {
  const fenced_grant first = here.acquire_shared().get().value();
  const fenced_grant second = ok(there.try_acquire_shared()).value();
  const auto writer = there.acquire();
  const auto late = here.acquire_shared();
  ok(first.release());
  EXPECT_EQ(ok(here.state()).waiting, 2U);
  ok(second.release());
  {
    const grant_guard writing{writer.get().value()};
    EXPECT_TRUE(ok(here.state()).has_writer);
    EXPECT_FALSE(late.is_ready());
  }
  EXPECT_TRUE(late.is_ready());
}

TEST_F(shared_lock_handle, readers_go_on_when_the_writer_before_them_dies) {
  const grant_guard first{here.acquire_shared().get().value()};
  const auto writer = there.acquire();
  const auto late = here.acquire_shared();
  replica.expire(yours);
  EXPECT_EQ(ok(here.state()).readers, 2U);
}

TEST_F(shared_lock_handle, is_pruned_only_while_it_is_free) {
  const fenced_grant held = here.acquire().get().value();
  EXPECT_FALSE(ok(there.prune()));
  ok(held.release());
  EXPECT_TRUE(ok(there.prune()));
}

}  // namespace
}  // namespace atomix
