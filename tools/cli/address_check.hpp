// SPDX-License-Identifier: Apache-2.0
/// \file The check of an argument that is an address.
#pragma once

#include "command_line/text_checks.hpp"

namespace atomix::must_be {

/// Accepts HOST:PORT.
[[nodiscard]] text_check address();

}  // namespace atomix::must_be
