// SPDX-License-Identifier: Apache-2.0
#include "actors/applier/free_memory.hpp"

#include <malloc.h>

#include <cstddef>

// The weak symbol is null unless the program links jemalloc.
extern "C" [[gnu::weak]] int mallctl(const char*, void*, std::size_t*, void*, std::size_t);

namespace atomix::actors {

void return_free_memory() {
  // 4096 is MALLCTL_ARENAS_ALL.
  if (mallctl != nullptr) mallctl("arena.4096.purge", nullptr, nullptr, nullptr, 0);
#ifdef __GLIBC__
  malloc_trim(0);
#endif
}

}  // namespace atomix::actors
