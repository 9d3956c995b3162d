// SPDX-License-Identifier: Apache-2.0
/// \file Finds the functions in a program or library, also in a stripped one. Its section of code
/// may hold data too, so only these ranges may be decoded.
#pragma once

#include "sim/guest/base/real_file.hpp"

#include <vector>

namespace atomix::guest {

/// Offsets in the file.
struct function_range {
  word begin = 0;
  word end = 0;
};

struct known_functions {
  std::vector<function_range> ranges;
  word code_bytes = 0;  ///< of all sections of code, also outside those ranges
};

/// Returns the functions that the unwind tables and Go's table of functions describe. A file that
/// is damaged, or has no table of sections, gives fewer or none.
/// Throws `tracing_error` if libelf or libdw is not installed.
[[nodiscard]] known_functions functions_in(const real_file& file);

}  // namespace atomix::guest
