// SPDX-License-Identifier: Apache-2.0
/// \file What `atomix bench type` measures of a resource type: a write that its users make often.
/// Each type defines it beside its verbs, in tools/cli/resources/TYPE_command.cpp.
#pragma once

#include "actors/client.hpp"

#include "resources/resource_types.hpp"

#include <cstdint>
#include <functional>
#include <span>
#include <string_view>

namespace atomix::tools {

/// Starts one operation, on object `number` if there are several. `done` gets whether it succeeded.
using bench_operation = std::function<void(std::uint64_t number, std::function<void(bool)> done)>;

#define ATOMIX_DECLARE_WRITE(type)                              \
  namespace type##_command {                                    \
    [[nodiscard]] bench_operation bench_write(const client& c); \
  }
ATOMIX_FOR_EACH_RESOURCE_TYPE(ATOMIX_DECLARE_WRITE)
#undef ATOMIX_DECLARE_WRITE

struct type_to_measure {
  std::string_view name;
  bench_operation (*write)(const client& c);
};
[[nodiscard]] std::span<const type_to_measure> types_to_measure();

/// Returns a continuation for a future that tells `done` whether the result is ok.
[[nodiscard]] inline auto tells(std::function<void(bool)> done) {
  return [done = std::move(done)](const auto& result) {
    done(result.ok());
  };
}

}  // namespace atomix::tools
