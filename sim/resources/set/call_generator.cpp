// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/resource_type.hpp"

#include "resources/set/set.hpp"

namespace atomix::sim {
namespace {

class set_calls final : public calls_of<set<std::string>> {
 public:
  using calls_of::calls_of;

  void call(prng& chance) override {
    const std::string element = draw_text(chance);
    const auto ttl = draw_time_to_live(chance);
    const consistency level = draw_level(chance);
    switch (chance.below(10)) {
      case 0:
      case 1:
      case 2:
        return wait_for(it().add(element, ttl));
      case 3:
      case 4:
        return wait_for(it().remove(element));
      case 5:
        return wait_for(it().contains(element, level));
      case 6:
        return wait_for(it().values(level));
      case 7:
        return wait_for(it().values_after(element, 2, level));
      case 8:
        return wait_for(it().clear());
      default:
        return wait_for(it().size(level));
    }
  }
  void look() override { wait_for(it().values()); }
  [[nodiscard]] subscription listen(prng& chance, change_listener hear) override {
    return listen_to_some(chance, [this, hear = std::move(hear)](const auto& change) {
      if (hear(change.index)) static_cast<void>(it().values(consistency::sequential));
    });
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_set_calls(const generator_parts& parts) {
  return std::make_unique<set_calls>(parts);
}

}  // namespace atomix::sim
