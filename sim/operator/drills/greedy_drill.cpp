// SPDX-License-Identifier: Apache-2.0
// One client sends many slow queries at once. The cluster and the other clients must not notice.
#include "sim/operator/drills/drill_cluster.hpp"
#include "sim/operator/drills/scripted_drills.hpp"

#include "resources/counter/counter.hpp"

#include <cstdint>
#include <vector>

namespace atomix::sim {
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

}  // namespace

void run_greedy_drill(operator_context& context, prng chance) {
  const sim_duration each = chance.between(2, 20) * millisecond;
  slow_queries observer{context.world, each};
  drill_cluster cluster{context};
  if (!cluster.found(3)) return;
  for (std::size_t i = 0; i < 3; ++i) {
    cluster.member(i).end(ending::killed);
    cluster.member(i).start_or_report(&observer);
  }
  if (!cluster.await_leader()) return;
  const counter greedy{cluster.connect(), "number"};
  const counter modest{cluster.connect(), "number"};
  cluster.value_of("set", modest.set(1));
  const std::uint64_t term = cluster.status().term;

  // Together they take longer than a client waits before it repeats a call.
  std::vector<future<std::int64_t>> all;
  while (all.size() * each < 3 * second)
    all.push_back(greedy.get());
  std::size_t reads = all.size();
  for (; !all.back().is_ready() && !context.world.halted(); ++reads) {
    const sim_time began = context.world.now();
    const std::int64_t sum = cluster.value_of("an addition", modest.add_and_get(1));
    cluster.expect("it reads its write", cluster.value_of("get", modest.get()) == sum);
    cluster.expect(
        "a write and a read take less than 400 ms beside a greedy client",
        context.world.now() - began < 400 * millisecond);
    context.wait(100 * millisecond);
  }
  for (const auto& read : all)
    cluster.value_of("a slow query", read);
  cluster.expect("slow queries cause no election", cluster.status().term == term);
  cluster.expect("each query runs once", observer.count() == reads);
}

}  // namespace atomix::sim
