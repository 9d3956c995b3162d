// SPDX-License-Identifier: Apache-2.0
// The calls on memory that the simulator must not leave to the real kernel.
#include <asm/prctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <array>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {
namespace {

constexpr long page = 4096;
constexpr long large = 4 << 20;
constexpr long plain = MAP_PRIVATE | MAP_ANONYMOUS;

long map(long place, long size, long flags = plain, long protection = PROT_READ | PROT_WRITE) {
  return syscall(SYS_mmap, place, size, protection, flags, -1L, 0L);
}

long advise(long place, long size, long advice) {
  return syscall(SYS_madvise, place, size, advice);
}

volatile char& byte_at(long place) {
  return *reinterpret_cast<volatile char*>(place);  // NOLINT(performance-no-int-to-ptr)
}

long error_of(long result) {
  return result == -1 ? -1 : 0;
}

void move_heap() {
  const long start = syscall(SYS_brk, 0L);
  const long next_page = start / page * page + page;
  const long grown = syscall(SYS_brk, start + 3 * page + 1) - start;
  byte_at(next_page) = 1;
  syscall(SYS_brk, start);
  syscall(SYS_brk, start + 3 * page);
  const char again = byte_at(next_page);
  const long too_low = syscall(SYS_brk, page) - start;
  const long too_high = syscall(SYS_brk, 1L << 62) - start;
  SHOW(syscall(SYS_brk, start) - start);
  std::printf("heap %ld %d %ld %ld\n", grown, again, too_low, too_high);
}

void place_mappings() {
  const long first = map(0, 3 * large);
  byte_at(first) = 5;
  SHOW(syscall(SYS_munmap, first + large, large));
  SHOW(map(first + large, page) - first);
  SHOW(map(first, large) == first);
  SHOW(map(first, page, plain | MAP_FIXED_NOREPLACE));
  SHOW(syscall(SYS_mremap, first, large, 2 * large, 0L));
  const long moved = syscall(SYS_mremap, first, large, 2 * large, long{MREMAP_MAYMOVE});
  SHOW(byte_at(moved) + byte_at(moved + large));
  SHOW(syscall(SYS_mremap, moved, page, page, long{MREMAP_FIXED}, first));
  SHOW(syscall(SYS_mremap, moved, page, page, long{MREMAP_MAYMOVE | MREMAP_FIXED}, first) - first);
  SHOW(byte_at(first));
  SHOW(map(0, large, plain | MAP_32BIT) >> 30);
  SHOW(error_of(map(0, page, plain | MAP_STACK | MAP_POPULATE)));
  SHOW(map(0, 0));
  SHOW(map(0, -page));
  SHOW(map(0, page, MAP_ANONYMOUS));
  SHOW(map(0, page, MAP_ANONYMOUS | MAP_SHARED_VALIDATE));
  SHOW(map(first + 1, page, plain | MAP_FIXED));
}

}  // namespace

void use_memory_rules() {
  move_heap();
  place_mappings();
  const long own = map(0, 2 * page);
  byte_at(own) = 1;
  SHOW(advise(own, page, MADV_WILLNEED) + byte_at(own));
  SHOW(advise(own, page, MADV_DONTNEED) + byte_at(own));
  SHOW(advise(own, page, MADV_FREE));
  SHOW(advise(map(0, page, MAP_SHARED | MAP_ANONYMOUS), page, MADV_FREE));
  SHOW(advise(own + 1, page, MADV_WILLNEED));
  SHOW(advise(own, page, 7));
  SHOW(advise(own, page, 999));
  syscall(SYS_munmap, own + page, page);
  SHOW(advise(own, 2 * page, MADV_WILLNEED));
  SHOW(advise(own, 2 * page, MADV_FREE));
  SHOW(syscall(SYS_mprotect, own, page, long{PROT_EXEC}));
  long storage = 0;
  SHOW(syscall(SYS_arch_prctl, ARCH_GET_FS, &storage) == 0 && storage != 0);
  SHOW(syscall(SYS_arch_prctl, ARCH_GET_CPUID, 0L));
  SHOW(syscall(SYS_arch_prctl, 0x7777, 0L));
}

void ask_for_recent_features() {
  const long own = map(0, page);
  show("populate", advise(own, page, 23));
  show("guard", advise(own, page, 102));
  show("huge pages hint", advise(own, page, MADV_HUGEPAGE));
  show("merge hint", advise(own, page, MADV_MERGEABLE));
  byte_at(own) = 1;
  show("freed byte", advise(own, page, MADV_FREE) + byte_at(own));
  show("droppable", map(0, page, MAP_ANONYMOUS | 8));
  show("huge pages", map(0, large, plain | MAP_HUGETLB));
  show("page zero", map(0, page, plain | MAP_FIXED));
  show("beyond 47 bits", map(1L << 48, page, plain | MAP_FIXED));
  const long terabyte = map(0, 1L << 40);
  show("a terabyte", error_of(terabyte));
  const long code = map(0, page, plain, PROT_EXEC);
  show("byte of code", byte_at(code));
  const long first = map(0, large);
  show("gap above a large mapping", code - first - large);
  const long moved = syscall(SYS_mremap, first, large, 2 * large, long{MREMAP_MAYMOVE});
  show("gap above a moved mapping", first - moved - 2 * large);
  show("real vDSO", syscall(SYS_arch_prctl, ARCH_MAP_VDSO_64, 0L));
  std::array<char, 1024> bytes{};
  show("extended state", syscall(SYS_arch_prctl, 0x1021, bytes.data()));
  show("bytes of the vector", read(open("/proc/self/auxv", O_RDONLY), bytes.data(), bytes.size()));
  show("bytes of its buffer", prctl(0x4155'5856, bytes.data(), bytes.size(), 0L, 0L));
  std::printf("end of the highest mapping = %lx\n", own + page);
}

}  // namespace guest_program
