// SPDX-License-Identifier: Apache-2.0
/// \file Random bytes from the seed.
#pragma once

#include "sim/world/engine/program_environment.hpp"

#include <cstddef>

namespace atomix::testing {

void draw_bytes(sim::program_environment& node, void* buffer, std::size_t length);

}  // namespace atomix::testing
