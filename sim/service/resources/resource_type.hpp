// SPDX-License-Identifier: Apache-2.0
/// \file The resource types of the catalog as the simulator knows them. Each has a directory here,
/// with its specification and its generator of calls.
#pragma once

#include "sim/service/resources/call_generator.hpp"
#include "sim/service/resources/specification.hpp"

#include "resources/resource_types.hpp"

#include <memory>
#include <span>
#include <string_view>

namespace atomix::sim {

struct resource_type {
  std::string_view name;
  std::unique_ptr<specification> (*specify)();
  std::unique_ptr<call_generator> (*generate_calls)(const generator_parts& parts);
};

// Type `lock` is `specify_lock` and `generate_lock_calls`.
#define ATOMIX_DECLARE_TYPE(type)                                        \
  [[nodiscard]] std::unique_ptr<specification> specify_##type();         \
  [[nodiscard]] std::unique_ptr<call_generator> generate_##type##_calls( \
      const generator_parts& parts);
ATOMIX_FOR_EACH_RESOURCE_TYPE(ATOMIX_DECLARE_TYPE)
#undef ATOMIX_DECLARE_TYPE

/// In the order of `resources/catalog.hpp`.
[[nodiscard]] std::span<const resource_type> resource_types();

/// Null for a type that is not of the catalog.
[[nodiscard]] std::unique_ptr<specification> specify(std::string_view type);

}  // namespace atomix::sim
