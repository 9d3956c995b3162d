// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/resource_type.hpp"

#include "resources/multimap/multimap.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::sim {
namespace {

using text_multimap = multimap<std::string, std::string>;

class multimap_calls final : public calls_of<text_multimap> {
 public:
  using calls_of::calls_of;

  void call(prng& chance) override {
    const std::string key = absl::StrCat(chance.below(3));
    const std::string value = draw_text(chance);
    const auto ttl = draw_time_to_live(chance);
    const consistency level = draw_level(chance);
    switch (chance.below(16)) {
      case 0:
        return wait_for(it().remove(key));
      case 1:
        return wait_for(it().remove(key, value));
      case 2:
        return wait_for(it().remove_value(value));
      case 3:
        return wait_for(it().clear());
      case 4:
        return wait_for(it().contains_key(key, level));
      case 5:
        return wait_for(it().contains_entry(key, value, level));
      case 6:
        return wait_for(it().contains_value(value, level));
      case 7:
        return wait_for(it().count(key, level));
      case 8:
        return wait_for(it().entries(text_multimap::entry{key, value}, chance.below(3), level));
      case 9:
      case 10:
        return wait_for(it().get(key, level));
      case 11:
        return wait_for(
            it().configure({chance.chance(1, 2) ? value_order::natural : value_order::insertion}));
      default:
        return wait_for(it().put(key, value, ttl));
    }
  }
  void look() override { wait_for(it().entries()); }
  [[nodiscard]] subscription listen(prng& /*chance*/, change_listener hear) override {
    return it().on_change([this, hear = std::move(hear)](const text_multimap::event& change) {
      if (hear(change.index)) static_cast<void>(it().entries({}, 0, consistency::sequential));
    });
  }
};

}  // namespace

std::unique_ptr<call_generator> generate_multimap_calls(const generator_parts& parts) {
  return std::make_unique<multimap_calls>(parts);
}

}  // namespace atomix::sim
