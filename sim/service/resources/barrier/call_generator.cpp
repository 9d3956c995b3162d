// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/resources/waiting_calls_of.hpp"

#include "resources/barrier/barrier.hpp"
#include "resources/barrier/machine.hpp"

namespace atomix {

inline std::string fields_of(const barrier_state& s) {
  return sim::text_of_all(s.count, s.waiting, s.parties, s.arrived);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

namespace barrier_proto = resources::barrier::proto;

class barrier_calls final : public waiting_calls_of<atomix::barrier, resources::barrier::machine> {
 public:
  using waiting_calls_of::waiting_calls_of;

 private:
  void look() override {
    look_at(
        it().state(consistency::atomic), "the barrier is still in use", [](const barrier_state& s) {
          return s.waiting + s.arrived == 0;
        });
  }
  void meet(prng& rng) {
    const std::uint64_t n = rng.chance(3, 4) ? 3 : rng.below(3);
    const auto limit = draw_timeout(rng, 800);
    if (rng.chance(1, 2)) {
      return await<index_t>(command<barrier_proto::Meet>(std::nullopt, n, is_temporary()), [&] {
        return it().meet(n);
      });
    }
    await<std::optional<index_t>>(command<barrier_proto::Meet>(limit, n, is_temporary()), [&] {
      return it().try_meet(n, limit);
    });
  }
  void wait_at_latch(prng& rng) {
    const auto limit = draw_timeout(rng, 500);
    if (rng.chance(1, 2)) {
      return await<void>(
          command<barrier_proto::Wait>(std::nullopt, is_temporary()), [&] { return it().wait(); });
    }
    await<bool>(
        command<barrier_proto::Wait>(limit, is_temporary()), [&] { return it().try_wait(limit); });
  }
  void set_count(prng& rng, std::uint64_t count) {
    if (rng.chance(1, 2))
      return command<barrier_proto::SetCount>(count).from(it().set_count(count));
    command<barrier_proto::TrySetCount, waiting_proto::Answer>(count).from(
        it().try_set_count(count));
  }
  void call(prng& rng) override {
    if (rng.chance(1, 3)) return meet(rng);
    if (rng.chance(1, 3)) return wait_at_latch(rng);
    // A latch that was used is never removed, so temporary handles mostly leave it alone.
    if (is_temporary() && rng.chance(7, 8)) return wait_at_latch(rng);
    if (rng.chance(1, 2))
      return command<barrier_proto::CountDown, barrier_proto::Count>().from(it().count_down());
    const std::uint64_t count = rng.below(4);
    if (rng.chance(1, 2)) return set_count(rng, count);
    const freshness level = draw_level(rng);
    if (has_everything() && rng.chance(1, 3))
      return command<barrier_proto::Prune, waiting_proto::Answer>().from(it().prune());
    query<barrier_proto::GetState, barrier_proto::State>(level).from(it().state(level));
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_barrier_calls(const generator_parts& parts) {
  return std::make_unique<barrier_calls>(parts);
}

}  // namespace atomix::sim
