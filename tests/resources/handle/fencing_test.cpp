// SPDX-License-Identifier: Apache-2.0
// Fenced handles write only while their grant is held, and only in its session.
#include "resources/counter/counter.hpp"
#include "resources/election/election.hpp"
#include "resources/lock/lock.hpp"
#include "resources/store/store.hpp"

#include "tests/resources/handle_fixture.hpp"

namespace atomix::fencing_test {
namespace {

struct fencing : handle_fixture {
  lock desk{mine, "desk"};
  counter count{mine, "count"};
};

TEST_F(fencing, commands_end_with_the_release_and_queries_go_on) {
  auto held = desk.hold();
  const counter fenced_count = count.under(held.value());
  ok(fenced_count.set(1));
  ok(desk.release());
  const absl::Status refused = fenced_count.set(2).get();
  EXPECT_TRUE(is_fenced_off(refused)) << refused;
  EXPECT_EQ(certainty_of(refused), certainty::not_done);
  const auto again = desk.hold();
  EXPECT_TRUE(is_fenced_off(fenced_count.set(2).get()));
  EXPECT_EQ(ok(fenced_count.get()), 1);
}

TEST_F(fencing, an_expiry_ends_transactions_and_updates_too) {
  const auto held = desk.hold();
  const auto keys = store<>{mine, "keys"}.under(held.value());
  ok(keys.put("k", "1"));
  replica.expire(mine);
  replica.reopen(mine);
  EXPECT_TRUE(is_fenced_off(keys.txn().put("k", "2").commit().get().status()));
  const auto rewrite = [](const auto&) {
    return std::optional<std::string>{"3"};
  };
  EXPECT_TRUE(is_fenced_off(keys.update("k", rewrite).get().status()));
}

TEST_F(fencing, a_lost_hold_stops_unfenced_writes_until_it_is_replaced) {
  const store<> keys{mine, "keys"};
  auto held = desk.hold();
  ok(keys.put("k", "1"));
  replica.expire(mine);
  replica.reopen(mine);
  const auto rewrite = [](const auto&) {
    return std::optional<std::string>{"2"};
  };
  EXPECT_TRUE(is_fenced_off(keys.update("k", rewrite).get().status()));
  EXPECT_TRUE(is_fenced_off(keys.destroy().get()));
  EXPECT_TRUE(is_fenced_off(count.set(1).get()));
  ok(counter{yours, "count"}.set(2));
  held = desk.hold();
  ok(count.set(3));
}

TEST_F(fencing, a_lost_hold_lets_the_client_listen_acquire_and_release) {
  int changes = 0;
  const subscription ears = count.on_change([&changes](const counter_change&) { ++changes; });
  const auto held = desk.hold();
  replica.expire(mine);
  replica.reopen(mine);
  ok(counter{yours, "count"}.set(1));
  EXPECT_EQ(changes, 1);
  ok(desk.acquire());
  EXPECT_TRUE(ok(desk.release()));
  EXPECT_TRUE(is_fenced_off(count.set(2).get()));
}

TEST_F(fencing, a_hold_that_is_lost_behind_a_live_one_stops_writes) {
  const auto older = lock{mine, "door"}.hold();
  {
    const auto held = desk.hold();
    ok(lock{yours, "desk"}.force_destroy());
    EXPECT_TRUE(is_fenced_off(count.set(1).get()));
  }
  ok(count.set(2));
}

TEST_F(fencing, neither_a_released_hold_nor_a_grant_without_a_guard_stops_writes) {
  const auto held = desk.hold();
  ok(desk.release());
  const fenced_grant bare = desk.grant_of(ok(desk.acquire()));
  replica.expire(mine);
  replica.reopen(mine);
  EXPECT_FALSE(bare.is_held());
  ok(count.set(1));
}

TEST_F(fencing, a_handle_of_another_session_fails) {
  const auto held = desk.hold();
  EXPECT_TRUE(absl::IsInvalidArgument(counter{yours, "count"}.under(held.value()).set(1).get()));
}

TEST_F(fencing, a_resignation_ends_the_fence_of_a_leader) {
  const election vote{mine, "vote"};
  index_t epoch;
  ok(vote.run("me", [&epoch](index_t won) { epoch = won; }));
  const counter fenced_count = count.under(vote.leadership(epoch));
  ok(fenced_count.set(1));
  ok(election{mine, "vote"}.resign());
  EXPECT_TRUE(is_fenced_off(fenced_count.set(2).get()));
}

}  // namespace
}  // namespace atomix::fencing_test
