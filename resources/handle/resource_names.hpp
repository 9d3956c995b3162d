// SPDX-License-Identifier: Apache-2.0
/// \file What a resource may be called. Names of the first five types (value, counter, map, lock,
/// election) and of users' own types are any bytes; all later types check theirs here.
#pragma once

#include "resources/handle/invoker.hpp"

#include <cstddef>
#include <memory>
#include <string_view>

namespace atomix::resources {

inline constexpr std::size_t name_bytes_max = 1024;

/// Returns `session`. If `name` is not UTF-8 or is too long, it returns a session that refuses
/// every call and says why.
[[nodiscard]] std::shared_ptr<invoker> session_for_name(
    std::shared_ptr<invoker> session, std::string_view name);

}  // namespace atomix::resources
