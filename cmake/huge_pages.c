// SPDX-License-Identifier: Apache-2.0
// Preloaded into the compiler by AtomixLauncher.cmake. GCC maps its garbage-collected heap itself,
// in pieces of 2 MiB, and does not ask for huge pages.
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

void* mmap(void* address, size_t size, int protection, int flags, int file, off_t offset) {
  void* const mapped = (void*)syscall(SYS_mmap, address, size, protection, flags, file, offset);
  if (mapped != MAP_FAILED && (flags & MAP_ANONYMOUS) != 0 && size >= 2 << 20)
    madvise(mapped, size, MADV_HUGEPAGE);
  return mapped;
}
