// SPDX-License-Identifier: Apache-2.0
#include "resources/store/store.hpp"

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

using namespace std::chrono_literals;

struct store_handle : handle_fixture {
  void fill(int count, const std::string& value = "") const {
    for (int i = 0; i < count; i += 100) {
      auto txn = here.txn();
      for (int k = i; k < i + 100; ++k)
        txn.put("k/" + std::to_string(1'000'000 + k), value);
      ok(txn.commit());
    }
  }
  store_watch watch(const key_range& keys, store_revision from = 0) {
    const auto note = [this](const std::vector<store_event<>>& events) {
      heard += std::to_string(events[0].revision) + ":";
      for (const auto& e : events)
        heard += (e.is_removal ? "-" : "+") + e.key;
      heard += " ";
    };
    return there.watch(keys, note, {.from = from});
  }

  store<> here{mine, "name"};
  store<> there{yours, "name"};
  std::string heard;
};

TEST_F(store_handle, only_a_change_of_a_key_makes_a_revision) {
  EXPECT_EQ(ok(here.put("a", "1")), 2);
  EXPECT_EQ(ok(here.put("a", "1")), 3);
  EXPECT_EQ(ok(here.remove("b")), 0U);
  EXPECT_TRUE(ok(here.revoke(ok(here.grant(1s)))));
  EXPECT_EQ(ok(here.remove("a")), 1U);
  EXPECT_EQ(ok(here.put("a", "2")), 5);
  EXPECT_EQ(ok(here.get("a")), (store_entry<>{"a", "2", 5, 5, 1}));
  EXPECT_EQ(ok(here.get("a", {.revision = 3})), (store_entry<>{"a", "1", 2, 3, 2}));
  EXPECT_FALSE(ok(here.get("a", {.revision = 4})));
  EXPECT_TRUE(absl::IsOutOfRange(here.get("a", {.revision = 6}).get().status()));
}

TEST_F(store_handle, a_missing_key_fails_every_comparison_of_its_value) {
  EXPECT_FALSE(ok(here.txn().when(stored_key("a").value() != "x").commit()).succeeded);
  EXPECT_TRUE(ok(here.txn().when(stored_key("a").is_absent()).commit()).succeeded);
}

TEST_F(store_handle, a_transaction_that_fails_changes_nothing) {
  EXPECT_TRUE(absl::IsNotFound(here.txn().put("a", "").put("b", "", 7).commit().get().status()));
  auto twice = here.txn().put("a", "").otherwise().put("b", "").remove(key_range::all());
  EXPECT_TRUE(absl::IsInvalidArgument(twice.commit().get().status()));
  auto many = here.txn();
  for (int i = 0; i < 129; ++i)
    many.put(std::to_string(i), "");
  EXPECT_TRUE(absl::IsInvalidArgument(many.commit().get().status()));
  EXPECT_EQ(ok(here.usage()).revision, 1);
}

TEST_F(store_handle, an_answer_that_is_too_large_is_refused_before_the_writes) {
  fill(400, std::string(100'000, 'v'));
  const auto refused = here.txn().put("a", "").get(key_range::all()).commit().get();
  EXPECT_EQ(certainty_of(refused.status()), certainty::not_done);
  EXPECT_EQ(ok(here.range(key_range::all())).entries.size(), 400U);
}

TEST_F(store_handle, ranges_and_revisions_may_be_larger_than_a_slice) {
  fill(10'000);
  EXPECT_EQ(ok(here.count(key_range::prefix("k/"))), 10'000U);
  const auto part = ok(here.range(key_range::all(), {.limit = 5'000}));
  EXPECT_EQ(part.entries.back().key, "k/1004999");
  EXPECT_TRUE(part.more);
  EXPECT_FALSE(ok(here.keys(key_range::all(), {.limit = 10'000})).more);
  std::vector<std::size_t> sizes;
  const auto all =
      there.watch(key_range::all(), [&](const auto& events) { sizes.push_back(events.size()); });
  ok(here.remove(key_range::all()));
  EXPECT_EQ(sizes, std::vector<std::size_t>{10'000});
}

TEST_F(store_handle, bounds_of_ranges_are_bytes) {
  for (const std::string& key :
       {std::string(1, '\0'), std::string{"a\xff"}, std::string{"b"}, std::string{"\xff\xff"}})
    ok(here.put(key, ""));
  EXPECT_EQ(ok(here.count(key_range::prefix(""))), 4U);
  EXPECT_EQ(ok(here.count(key_range::prefix("a\xff"))), 1U);
  EXPECT_EQ(ok(here.count(key_range::prefix("\xff"))), 1U);
  EXPECT_EQ(ok(here.remove(key_range::between("b", ""))), 0U);
  EXPECT_EQ(ok(here.remove(key_range::between("b", std::string(1, '\0')))), 0U);
  EXPECT_TRUE(absl::IsInvalidArgument(here.remove("").get().status()));
}

TEST_F(store_handle, an_update_starts_again_after_another_write_and_keeps_the_lease) {
  const lease_id lease = ok(here.grant(1s));
  const auto updated = store<int>{mine, "name"}.update("n", [&](std::optional<int> n) {
    if (!n) static_cast<void>(there.put("n", "10", lease));
    return n.value_or(0) + 1;
  });
  EXPECT_EQ(ok(updated), 11);
  EXPECT_EQ(ok(here.get("n"))->lease, lease);
}

TEST_F(store_handle, an_update_notices_another_store_at_the_same_revision) {
  ok(here.put("n", "10"));
  const auto updated = store<int>{mine, "name"}.update("n", [&](std::optional<int> n) {
    if (n == 10) static_cast<void>(there.destroy());
    if (n == 10) static_cast<void>(there.put("n", "500"));
    return n.value_or(0) + 1;
  });
  EXPECT_EQ(ok(updated), 501);
}

TEST_F(store_handle, a_watch_from_the_compacted_revision_gets_its_deletion) {
  ok(here.put("a", "1"));
  ok(here.remove("a"));
  ok(here.compact(3));
  replica.advance(100);
  const auto late = watch("a", 3);
  EXPECT_EQ(heard, "3:-a ");
  EXPECT_EQ(ok(here.history("a")).at(0).previous->value, "1");
  EXPECT_TRUE(absl::IsOutOfRange(watch("a", 2).ended().get()));
}

TEST_F(store_handle, an_idle_watch_survives_compactions_and_ends_with_the_store) {
  const auto idle = watch("a");
  ok(here.put("b", ""));
  ok(here.compact(ok(here.put("b", ""))));
  ok(here.put("a", ""));
  EXPECT_EQ(heard, "4:+a ");
  ok(here.destroy());
  EXPECT_TRUE(absl::IsNotFound(idle.ended().get()));
}

TEST_F(store_handle, a_mirror_follows_its_range_and_loads_a_new_store) {
  ok(here.put("a/1", "x"));
  const auto copy = there.mirror(key_range::prefix("a/"));
  ok(copy.reached(ok(here.txn().remove("a/1").put("a/2", "y").commit()).revision));
  EXPECT_EQ(copy.range()->entries, ok(here.range(key_range::all())).entries);
  EXPECT_TRUE(absl::IsOutOfRange(copy.get("b").status()));
  ok(here.destroy());
  EXPECT_FALSE(*copy.get("a/2"));
}

TEST_F(store_handle, a_lease_removes_its_keys_in_one_revision_and_never_early) {
  const lease_id lease = ok(here.grant(1s));
  ok(here.txn().put("b", "", lease).put("a", "", lease).put("c", "", lease).commit());
  ok(here.put("c", ""));
  const auto all = watch(key_range::all());
  replica.advance(900);
  EXPECT_TRUE(ok(here.renew(lease)));
  replica.advance(999);
  EXPECT_EQ(ok(here.lease(lease))->remaining, 1ms);
  replica.advance(1);
  EXPECT_EQ(heard, "4:-a-b ");
  EXPECT_FALSE(ok(here.renew(lease)));
}

TEST_F(store_handle, a_kept_lease_lasts_as_long_as_its_owner) {
  store_lease kept = ok(here.keep_lease(1s));
  ok(here.put("a", "", kept.id()));
  replica.advance(20'000);
  EXPECT_TRUE(kept.is_held());
  EXPECT_TRUE(ok(here.get("a")));
  kept = ok(here.keep_lease(1s));
  EXPECT_FALSE(ok(here.get("a")));
  ok(there.revoke(kept.id()));
  replica.advance(400);
  EXPECT_FALSE(kept.is_held());
}

TEST_F(store_handle, a_lease_may_follow_the_session) {
  const store_lease bound = ok(there.session_lease());
  ok(there.put("a", "", bound.id()));
  replica.expire(yours);
  EXPECT_FALSE(bound.is_held());
  EXPECT_FALSE(ok(here.get("a")));
}

TEST_F(store_handle, history_compacts_itself_and_a_full_store_still_removes) {
  ok(here.configure({.history_bytes = 2'000, .quota_bytes = 300}));
  for (int i = 0; i < 100; ++i)
    ok(here.put("a", "v"));
  EXPECT_EQ(ok(here.history("a")).size(), 10U);
  EXPECT_TRUE(absl::IsResourceExhausted(here.put("b", "").get().status()));
  EXPECT_TRUE(absl::IsResourceExhausted(here.grant(1s).get().status()));
  EXPECT_EQ(ok(here.remove("a")), 1U);
  ok(here.put("b", ""));
}

}  // namespace
}  // namespace atomix
