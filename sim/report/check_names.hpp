// SPDX-License-Identifier: Apache-2.0
/// \file Checks that were renamed.
#pragma once

#include <string_view>

namespace atomix::sim {

/// Returns a check's original name, by which programs and files know it.
std::string_view first_name_of(std::string_view check);

}  // namespace atomix::sim
