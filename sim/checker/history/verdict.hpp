// SPDX-License-Identifier: Apache-2.0
/// \file The answer of a check.
/// Internal: installed only because other headers need it.
#pragma once

#include <cstdint>

namespace atomix::checker {

enum class verdict : std::uint8_t {
  valid,    ///< the model explains the history
  invalid,  ///< it does not
  unknown,  ///< a limit was reached, or the history shows too little
};

}  // namespace atomix::checker
