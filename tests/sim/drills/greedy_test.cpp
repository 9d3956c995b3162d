// SPDX-License-Identifier: Apache-2.0
// One client sends many slow queries at once. The cluster and the other clients must not notice.
#include "resources/counter/counter.hpp"

#include <cstdint>
#include <vector>

#include "tests/sim/drills/drill.hpp"

namespace atomix::sim::greedy_test {
namespace {

/// Lets each query of a server take time, and counts them.
class slow_queries final : public actors::core_observer {
 public:
  slow_queries(world& in, sim_duration each) : world_(in), each_(each) {}

  void stepped(const raft::core& /*after*/, const raft::input& /*in*/, const raft::effects& /*out*/)
      override {}
  void applied(node_id /*node*/, const actors::applied_state& /*now*/) override {}
  void answered_query() override {
    world_.spend(each_);
    ++count_;
  }

  [[nodiscard]] std::size_t count() const { return count_; }

 private:
  world& world_;
  sim_duration each_;
  std::size_t count_ = 0;
};

class greedy_drill : public drill {
 protected:
  greedy_drill() : drill(3) {}
  /// The servers end before their observer.
  void TearDown() override {
    for (std::size_t i = 0; i < 3; ++i)
      member(i).end(ending::killed);
  }

  const sim_duration each_ = variant<sim_duration>({20, 2, 7}) * millisecond;
  slow_queries observer_{context().world, each_};
};

TEST_P(greedy_drill, slow_queries_cause_no_election_and_hardly_delay_another_client) {
  for (std::size_t i = 0; i < 3; ++i) {
    member(i).end(ending::killed);
    member(i).start_or_report(&observer_);
  }
  ASSERT_TRUE(await_leader());
  const counter greedy{connect(), "number"};
  const counter modest{connect(), "number"};
  ASSERT_TRUE(succeeds(modest.set(1)));
  const std::uint64_t term = status().term;

  // Together they take longer than a client waits before it repeats a call.
  std::vector<future<std::int64_t>> all;
  while (all.size() * each_ < 3 * second)
    all.push_back(greedy.get());
  std::size_t reads = all.size();
  for (; !all.back().is_ready() && !has_failed(); ++reads) {
    const sim_time began = context().world.now();
    const std::int64_t sum = value_of(modest.add_and_get(1));
    EXPECT_EQ(value_of(modest.get()), sum) << "it reads its write";
    EXPECT_LT(context().world.now() - began, 400 * millisecond)
        << "a write and a read take less than 400 ms beside a greedy client";
    context().wait(100 * millisecond);
  }
  for (const auto& read : all)
    ASSERT_TRUE(succeeds(read)) << "a slow query";
  EXPECT_EQ(status().term, term) << "slow queries cause no election";
  EXPECT_EQ(observer_.count(), reads) << "each query runs once";
}

INSTANTIATE_TEST_SUITE_P(seeds, greedy_drill, drill_seeds());

}  // namespace
}  // namespace atomix::sim::greedy_test
