// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/counter/counter.hpp"
#include "resources/counter/machine.hpp"

#include <limits>

namespace atomix::sim {
namespace {

namespace counter_proto = resources::counter::proto;

class counter_calls final : public calls_of<counter, resources::counter::machine> {
 public:
  using calls_of::calls_of;

  void call(prng& rng) override {
    if (rng.chance(1, 8)) return add_often(rng.between(2, 24));
    const freshness level = draw_level(rng);
    if (rng.chance(1, 4)) return get(level);
    if (!has_everything()) return sum_after(1).from(it().increment_and_get());
    const auto n = static_cast<std::int64_t>(rng.below(4));
    // From this value on, later additions overflow.
    const std::int64_t near_max = std::numeric_limits<std::int64_t>::max() - n;
    const bool near_limit = rng.chance(1, 4);
    const std::int64_t to = near_limit ? near_max : n;
    const std::int64_t delta = near_limit ? near_max : n - 2;
    switch (rng.below(8)) {
      case 0:
        return command<counter_proto::Set>(to).from(it().set(to));
      case 1:
        return command<counter_proto::Set>(-to)
            .gives<counter_proto::Moved>(number_before)
            .from(it().get_and_set(-to));
      case 2:
        return command<counter_proto::CompareAndSet, counter_proto::Swapped>(n, n + 1).from(
            it().compare_and_set(n, n + 1));
      case 3:
        return sum_after(delta).from(it().add_and_get(delta));
      case 4:
        return sum_after(-1).from(it().decrement_and_get());
      case 5:
        return sum_before(1).from(it().get_and_increment());
      case 6:
        return sum_before(-1).from(it().get_and_decrement());
      default:
        return sum_before(delta).from(it().get_and_add(delta));
    }
  }

  void look() override { get(consistency::atomic); }

  [[nodiscard]] subscription listen(
      prng& /*rng*/, const std::shared_ptr<listener_check>& check) override {
    check->expect(monitor(), text_of_message);
    const auto listener = [this, check](const counter_change& e) {
      if (check->hear(e.index, text_of_all(e.old_value, e.new_value)))
        static_cast<void>(it().get(consistency::sequential));
    };
    return command<counter_proto::Listen>().made(it().on_change(listener));
  }

 private:
  static std::string number_before(const counter_proto::Moved& r) { return as_text(r.before()); }
  static std::string number_after(const counter_proto::Moved& r) { return as_text(r.after()); }

  [[nodiscard]] expected_call sum_before(std::int64_t delta) const {
    return command<counter_proto::Add>(delta).gives<counter_proto::Moved>(number_before);
  }
  [[nodiscard]] expected_call sum_after(std::int64_t delta) const {
    return command<counter_proto::Add>(delta).gives<counter_proto::Moved>(number_after);
  }

  void get(freshness level) {
    query<counter_proto::Get, counter_proto::Current>(level).from(it().get(level));
  }

  /// Makes many additions at once. They share frames, appends and disk writes, and replies may
  /// arrive out of order.
  void add_often(std::uint64_t times) {
    for (std::uint64_t i = 0; i < times; ++i)
      by().call_began();
    for (std::uint64_t i = 0; i < times; ++i) {
      const auto sum = sum_after(1).checked(it().increment_and_get());
      sum.then([this](const absl::StatusOr<std::int64_t>& got) { by().call_ended(got.status()); });
    }
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_counter_calls(const generator_parts& parts) {
  return std::make_unique<counter_calls>(parts);
}

}  // namespace atomix::sim
