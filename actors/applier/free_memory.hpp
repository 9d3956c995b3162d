// SPDX-License-Identifier: Apache-2.0
/// \file Gives freed memory back to the operating system.
#pragma once

namespace atomix::actors {

/// Allocators keep freed memory for the thread that had allocated it; another thread cannot use it.
/// Knows jemalloc and the GNU C library.
void return_free_memory();

}  // namespace atomix::actors
