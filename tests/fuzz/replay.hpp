// SPDX-License-Identifier: Apache-2.0
/// \file The targets of a program that runs their corpus. CMake writes the source that adds them.
#pragma once

#include <cstddef>
#include <cstdint>

namespace atomix::fuzz {

using target_function = int (*)(const std::uint8_t* data, std::size_t size);

/// Call it before `main`. Returns false if the name is taken.
bool add_target(const char* name, target_function function);

}  // namespace atomix::fuzz
