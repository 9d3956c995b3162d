// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/resource_type.hpp"

#include "resources/catalog.hpp"

#include <algorithm>

namespace atomix::sim {

std::span<const resource_type> resource_types() {
#define ATOMIX_ENTRY(type) \
  {resources::type::machine::type_name, specify_##type, generate_##type##_calls},
  static constexpr resource_type all[] = {ATOMIX_FOR_EACH_RESOURCE_TYPE(ATOMIX_ENTRY)};
#undef ATOMIX_ENTRY
  return all;
}

std::unique_ptr<specification> specify(std::string_view type) {
  const auto all = resource_types();
  const auto found = std::ranges::find(all, type, &resource_type::name);
  return found == all.end() ? nullptr : found->specify();
}

}  // namespace atomix::sim
