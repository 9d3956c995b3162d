// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/resource_type.hpp"

#include "resources/counter/counter.hpp"

#include <limits>

namespace atomix::sim {
namespace {

class counter_calls final : public calls_of<counter> {
 public:
  using calls_of::calls_of;

  void call(prng& chance) override {
    if (chance.chance(1, 8)) return add_often(chance.between(2, 24));
    const consistency level = draw_level(chance);
    if (chance.chance(1, 4)) return wait_for(it().get(level));
    if (!has_everything()) return wait_for(it().increment_and_get());
    const auto n = static_cast<std::int64_t>(chance.below(4));
    // From there, later additions overflow and wrap around.
    const std::int64_t near_max = std::numeric_limits<std::int64_t>::max() - n;
    const bool near_limit = chance.chance(1, 4);
    switch (chance.below(4)) {
      case 0:
        return wait_for(it().set(near_limit ? near_max : n));
      case 1:
        return wait_for(it().get_and_set(near_limit ? -near_max : n));
      case 2:
        return wait_for(it().compare_and_set(n, n + 1));
      default:
        return wait_for(it().get_and_add(near_limit ? near_max : n - 2));
    }
  }
  void look() override { wait_for(it().get()); }
  [[nodiscard]] subscription listen(prng& /*chance*/, change_listener hear) override {
    return it().on_change([this, hear = std::move(hear)](const counter_change& change) {
      if (hear(change.index)) static_cast<void>(it().get(consistency::sequential));
    });
  }

 private:
  /// All at once: they share frames, appends and disk writes; replies may arrive out of order.
  void add_often(std::uint64_t times) {
    for (std::uint64_t i = 0; i < times; ++i)
      by().call_began();
    for (std::uint64_t i = 0; i < times; ++i) {
      it().increment_and_get().then(
          [this](const absl::StatusOr<std::int64_t>& got) { by().call_ended(got.status()); });
    }
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_counter_calls(const generator_parts& parts) {
  return std::make_unique<counter_calls>(parts);
}

}  // namespace atomix::sim
