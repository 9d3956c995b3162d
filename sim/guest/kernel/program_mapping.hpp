// SPDX-License-Identifier: Apache-2.0
/// \file Maps a dynamically linked program beside its loader, as Linux does in `execve`. Both
/// functions throw `call_error`.
#pragma once

#include "sim/guest/files/open_file.hpp"
#include "sim/guest/tracing/tracee.hpp"

#include <map>
#include <string>

namespace atomix::guest {

/// Empty for a statically linked program.
[[nodiscard]] std::string path_of_loader(open_file& program);
/// `fresh` stands at the first instruction of `loader`. Returns the entries of the auxiliary vector
/// that tell the loader where the program is.
[[nodiscard]] std::map<word, word> map_program(
    tracee& fresh, open_file& program, open_file& loader);

/// Returns where the memory of `brk` begins.
[[nodiscard]] address start_of_heap(open_file& program);

}  // namespace atomix::guest
