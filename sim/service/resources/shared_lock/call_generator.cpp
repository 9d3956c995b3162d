// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/resource_type.hpp"
#include "sim/service/resources/waiting_calls_of.hpp"

#include "resources/shared_lock/machine.hpp"
#include "resources/shared_lock/shared_lock.hpp"

namespace atomix {

inline std::string fields_of(const shared_lock_state& s) {
  return sim::text_of_all(s.readers, s.has_writer, s.waiting);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

namespace shared_lock_proto = resources::shared_lock::proto;

class shared_lock_calls final
    : public granting_calls_of<atomix::shared_lock, resources::shared_lock::machine> {
 public:
  using granting_calls_of::granting_calls_of;

 private:
  static constexpr std::uint64_t readers_max = 1'000;  // a writer counts as this many readers

  [[nodiscard]] std::uint64_t total_since(call_moment /*moment*/) const override {
    return readers_max;
  }
  void look() override {
    look_at(
        it().state(consistency::atomic),
        "the shared_lock is still in use",
        [](const shared_lock_state& s) { return !s.has_writer && s.readers + s.waiting == 0; });
  }
  void request(prng& rng) override {
    const bool shares = rng.chance(2, 3);
    const std::uint64_t amount = shares ? 1 : readers_max;
    const auto limit = draw_timeout(rng, 500);
    if (rng.chance(1, 3)) {
      return acquire(
          command<shared_lock_proto::Acquire>(std::nullopt, shares, is_temporary()), amount, [&] {
            return shares ? it().acquire_shared() : it().acquire();
          });
    }
    acquire(command<shared_lock_proto::Acquire>(limit, shares, is_temporary()), amount, [&] {
      return shares ? it().try_acquire_shared(limit) : it().try_acquire(limit);
    });
  }
  void call_other(prng& rng) override {
    if (has_everything() && rng.chance(1, 4)) {
      const std::chrono::milliseconds limit{rng.below(100)};
      const bool shares = rng.chance(1, 2);
      hold_in_vain(command<shared_lock_proto::Acquire>(limit, shares, is_temporary()), [&] {
        return shares ? it().hold_shared(limit) : it().hold(limit);
      });
    }
    if (has_everything() && rng.chance(1, 3))
      return command<shared_lock_proto::Prune, waiting_proto::Answer>().from(it().prune());
    const freshness level = draw_level(rng);
    query<shared_lock_proto::GetState, shared_lock_proto::State>(level).from(it().state(level));
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_shared_lock_calls(const generator_parts& parts) {
  return std::make_unique<shared_lock_calls>(parts);
}

}  // namespace atomix::sim
