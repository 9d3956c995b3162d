// SPDX-License-Identifier: Apache-2.0
// Revisions that are never used twice, watchers that pass compactions, and work that stays linear.
#include "resources/machine/revisions.hpp"
#include "resources/store/range_read.hpp"
#include "resources/store/requests.hpp"
#include "resources/store/store.hpp"

#include "tests/resources/handle_fixture.hpp"

namespace atomix::resources::store::revisions_test {
namespace {

struct store_revisions : handle_fixture {
  /// Whether a watcher that has all changes before `from` is told that it was overtaken.
  [[nodiscard]] bool is_overtaken(const key_range& keys, store_revision from) const {
    auto query = request_for<proto::Changes>(keys);
    query.set_from(from);
    query.set_follows(true);
    bool is_so = false;
    raw.query<proto::Changed>(query, consistency::atomic, [&is_so](const auto& answer) {
      is_so = answer.value().compacted() != 0;
    });
    return is_so;
  }
  void compact_all() {
    ok(here.compact(ok(here.put("~", ""))));
    replica.advance(100);
  }

  atomix::store<> here{mine, "name"};
  remote raw{yours, "name"};
};

TEST_F(store_revisions, a_new_store_begins_above_all_deleted_ones) {
  ok(here.put("a", ""));
  const store_revision last = ok(here.put("a", ""));
  ok(here.destroy());
  EXPECT_GT(ok(here.put("a", "")), last + 1);
  EXPECT_FALSE(ok(here.txn().when(stored_key("a").modified() == 2).commit()).succeeded);
  const store_watch resumed = here.watch("a", [](const auto&) {}, {.from = last + 1});
  EXPECT_TRUE(absl::IsOutOfRange(resumed.ended().get()));
}

TEST_F(store_revisions, after_a_restore_they_have_14_digits_until_2057) {
  constexpr index_t in_2027{1'800'000'000'000'000};
  constexpr index_t in_2057{2'750'000'000'000'000};
  const std::uint64_t first = revision_after_restore(77, in_2027);
  EXPECT_GT(
      revision_after_restore(first + 99'999, index_t{in_2027.value() + 1'000'000}), first + 99'999);
  EXPECT_LT(revision_after_restore(first, in_2057), 100'000'000'000'000U);
  EXPECT_EQ(revision_after_restore(in_2027.value(), in_2057), in_2057.value());
  EXPECT_EQ(revision_after_restore(77, index_t{1'000}), 1'000U);
}

TEST_F(store_revisions, a_watch_from_the_long_revisions_of_another_restore_ends) {
  const store_revision now = ok(here.skip_to(3'000'000'000'000)).revision;
  EXPECT_FALSE(is_overtaken("k", now + 1'000'000));
  EXPECT_TRUE(is_overtaken("k", 1'800'000'000'000'000));
}

TEST_F(store_revisions, a_compaction_overtakes_only_watchers_that_it_takes_something_from) {
  ok(here.txn().put("idle", "").put("changed", "").put("old/1", "").put("old/2", "").commit());
  const store_revision from = ok(here.put("changed", ""));
  ok(here.remove(key_range::prefix("old/")));
  compact_all();
  for (const char* key : {"idle", "never written", "~"})
    EXPECT_FALSE(is_overtaken(key, from)) << key;
  for (const key_range& keys : {key_range{"changed"}, key_range{"old/2"}, key_range::prefix("o")})
    EXPECT_TRUE(is_overtaken(keys, from)) << keys.begin();
  EXPECT_FALSE(is_overtaken("changed", from + 1));
}

TEST_F(store_revisions, removals_that_are_forgotten_overtake_every_watcher) {
  const std::string long_key(300, 'k');
  const store_revision from = ok(here.put(long_key, "")) + 1;
  ok(here.remove(long_key));
  compact_all();
  EXPECT_TRUE(is_overtaken(long_key, from));
  for (int i = 0; i < 1'100; ++i) {
    ok(here.put("other", ""));
    ok(here.remove("other"));
  }
  compact_all();
  EXPECT_TRUE(is_overtaken(long_key, from));
  const store_revision before_import = ok(here.usage()).revision + 1;
  ok(here.skip_to(1'000'000));
  EXPECT_TRUE(is_overtaken("idle", before_import));
}

TEST_F(store_revisions, updates_of_one_key_by_one_client_take_turns) {
  constexpr int updates = 200;
  int attempts = 0;
  const auto add_one = [&attempts](std::optional<int> n) {
    ++attempts;
    return n.value_or(0) + 1;
  };
  std::vector<future<std::optional<int>>> all;
  // Inside a completion, the replica runs none of these before the last one is sent.
  raw.query<proto::Usage>(proto::GetUsage{}, consistency::atomic, [&](const auto&) {
    for (int i = 0; i < updates; ++i)
      all.push_back(atomix::store<int>{mine, "name"}.update("n", add_one));
  });
  EXPECT_EQ(ok(all.back()), updates);
  EXPECT_EQ(attempts, updates);
}

TEST_F(store_revisions, pages_with_their_counts_take_linear_work) {
  constexpr int keys = 600;
  constexpr int page_size = 10;
  proto::Configure tiny;
  tiny.set_slice_keys_max(8);
  raw.command<proto::Usage>(tiny, [](const auto&) {});
  for (int i = 0; i < keys; ++i)
    ok(here.put(std::to_string(1'000 + i), ""));
  int slices = 0;
  const auto count_slice = [&slices](std::uint64_t) {
    ++slices;
    return absl::OkStatus();
  };
  range_request request{request_for<proto::Range>(key_range::all())};
  request.may_go_on = count_slice;
  request.counts = std::make_shared<known_counts>();
  request.range.set_limit(page_size);
  for (int left = keys; left > 0; left -= page_size) {
    read_range(raw, request, [&](const absl::StatusOr<range_answer>& page) {
      EXPECT_EQ(page.value().result.count(), left);
      request.range.set_key(page->result.kvs().rbegin()->key() + '\0');
      if (left == keys) request.range.set_revision(page->result.header().revision());
    });
    ok(here.put("later " + std::to_string(left), ""));
  }
  EXPECT_LT(slices, keys / 2);
}

}  // namespace
}  // namespace atomix::resources::store::revisions_test
