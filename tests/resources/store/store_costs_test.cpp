// SPDX-License-Identifier: Apache-2.0
// What lists and watches cost in queries. The shortcuts must not change an answer.
#include "resources/store/range_read.hpp"
#include "resources/store/requests.hpp"
#include "resources/store/store.hpp"

#include "tests/resources/handle_fixture.hpp"

namespace atomix::resources::store::costs_test {
namespace {

// Counts queries.
class counting_session final : public invoker {
 public:
  explicit counting_session(std::shared_ptr<invoker> real) : real_(std::move(real)) {}

  void command(const resource_name& to, std::string operation, completion done) override {
    real_->command(to, std::move(operation), std::move(done));
  }
  void query(
      const resource_name& to, std::string operation, consistency level, completion done) override {
    ++queries_;
    real_->query(to, std::move(operation), level, std::move(done));
  }
  listener_id listen(const std::string& resource, event_listener listener) override {
    return real_->listen(resource, std::move(listener));
  }
  listener_id watch_state(state_listener listener) override {
    return real_->watch_state(std::move(listener));
  }
  void forget(listener_id listener) override { real_->forget(listener); }

  /// Since the last call.
  int take_queries() { return std::exchange(queries_, 0); }

 private:
  std::shared_ptr<invoker> real_;
  int queries_ = 0;
};

struct store_costs : handle_fixture {
  static constexpr int keys = 300;

  store_costs() {
    proto::Configure tiny;
    tiny.set_slice_keys_max(64);
    raw.command<proto::Usage>(tiny, [](const auto&) {});
    for (int i = 0; i < keys; ++i)
      ok(here.put(std::to_string(1'000 + i), std::string(static_cast<std::size_t>(i), 'v')));
    ok(here.remove("1010"));
  }

  /// With its packed entries among the others.
  [[nodiscard]] proto::RangeResult read(const range_request& request) const {
    proto::RangeResult whole;
    read_range(raw, request, [&whole](const absl::StatusOr<range_answer>& answer) {
      whole = answer.value().result;
      for (const std::string& slice : answer->packed)
        EXPECT_TRUE(whole.MergeFromString(slice));
    });
    return whole;
  }

  std::shared_ptr<counting_session> counted = std::make_shared<counting_session>(yours);
  atomix::store<> here{mine, "name"};
  remote raw{counted, "name"};
};

TEST_F(store_costs, a_packed_range_equals_the_plain_one) {
  for (const int limit : {0, 1, 3, 4, 5, 67, keys - 2, keys - 1, keys}) {
    range_request request{request_for<proto::Range>(key_range::all())};
    request.range.set_limit(limit);
    request.range.set_keys_only(limit == 5);
    const std::string plain = read(request).DebugString();
    request.packs = true;
    EXPECT_EQ(read(request).DebugString(), plain) << limit;
  }
}

TEST_F(store_costs, a_later_page_is_not_counted_again) {
  range_request request{request_for<proto::Range>(key_range::all())};
  request.counts = std::make_shared<known_counts>();
  request.packs = true;
  request.range.set_limit(2);
  for (int left = keys - 1; left > 0; left -= 2) {
    const proto::RangeResult page = read(request);
    ASSERT_EQ(page.count(), left);
    EXPECT_EQ(page.more(), left > 2);
    EXPECT_TRUE(counted->take_queries() == 1 || left == keys - 1) << left;
    request.range.set_key(page.kvs().rbegin()->key() + '\0');
  }
}

TEST_F(store_costs, a_scan_may_stop_at_its_limit) {
  auto scan = request_for<proto::Scan>(key_range::all());
  scan.set_is_sequel(true);
  scan.set_limit(2);
  scan.set_stops_at_limit(true);
  std::string next;
  raw.query<proto::Scanned>(
      scan, consistency::atomic, [&next](const auto& slice) { next = slice.value().next(); });
  EXPECT_EQ(next, "1003");
}

TEST_F(store_costs, watches_of_one_key_share_a_query_and_each_gets_every_event) {
  const atomix::store<> there{counted, "name"};
  std::array<std::string, 3> heard;
  std::vector<store_watch> watches;
  watches.reserve(heard.size());
  for (std::string& each : heard) {
    watches.push_back(
        there.watch("k", [&each](const auto& events) { each += events[0].entry->value; }));
  }
  counted->take_queries();
  ok(here.put("k", "a"));
  EXPECT_EQ(counted->take_queries(), 1);
  watches.front().cancel();  // it has sent the query
  ok(here.put("k", "b"));
  EXPECT_EQ(heard, (std::array<std::string, 3>{"a", "ab", "ab"}));
}

}  // namespace
}  // namespace atomix::resources::store::costs_test
