// SPDX-License-Identifier: Apache-2.0
/// \file Core files of guests, for gdb.
#pragma once

#include "sim/guest/tracing/tracee.hpp"

#include <map>
#include <string>
#include <vector>

namespace atomix::guest {

struct core_thread {
  pid_t id;  ///< as the guest knows it
  tracee* real;
};

/// Writes the memory and the threads of one process. Requires: there is a thread.
/// `auxiliary` overrides entries of the real auxiliary vector. Throws `tracing_error`.
void write_core_file(
    const std::string& path,
    const std::vector<core_thread>& threads,
    const std::map<word, word>& auxiliary);

}  // namespace atomix::guest
