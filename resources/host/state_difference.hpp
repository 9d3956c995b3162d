// SPDX-License-Identifier: Apache-2.0
/// \file Describes, for people, where two machines of one type differ.
#pragma once

#include "resources/host/machine_host.hpp"

#include <string>

namespace atomix::resources {

/// The first field that differs and its two values, such as `field 2 of state(), key "a": 3 against
/// 4`. Empty if the states are equal. Walks both states once.
[[nodiscard]] std::string first_difference(const machine_host& one, const machine_host& other);

}  // namespace atomix::resources
