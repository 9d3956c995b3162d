// SPDX-License-Identifier: Apache-2.0
/// \file The sources of this directory define functions of the C and C++ libraries. A user's node
/// gets the simulator's version, and every other caller gets the real function.
#pragma once

namespace atomix::testing {

// These empty functions force their object files to be linked. A linker takes an object from an
// archive only for a symbol that is still undefined, and a sanitizer has already defined the
// standard functions.
void link_clocks();
void link_random_numbers();
void link_real_calls();
void link_real_files();

/// Links all definitions of this directory into the calling program.
inline void link_standard_library() {
  link_clocks();
  link_random_numbers();
  link_real_calls();
  link_real_files();
}

}  // namespace atomix::testing
