// SPDX-License-Identifier: Apache-2.0
// The system calls that map memory. The filter lets small allocations and common advice pass.
// The real kernel gets only requests that each Linux from 5.9 on answers alike.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/calls/shared_memory.hpp"
#include "sim/guest/files/memory_file.hpp"
#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/kernel/memory_layout.hpp"
#include "sim/guest/tracing/processor.hpp"

#include <asm/prctl.h>
#include <sys/mman.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

namespace atomix::guest {

namespace {

// Linux ignores unknown flags. The other known ones only concern speed or the host's limits.
constexpr int effective_flags = MAP_SHARED | MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED
                                | MAP_FIXED_NOREPLACE | MAP_32BIT | MAP_GROWSDOWN | MAP_NORESERVE;
constexpr int known_flags = effective_flags | MAP_DENYWRITE | MAP_EXECUTABLE | MAP_LOCKED
                            | MAP_POPULATE | MAP_NONBLOCK | MAP_STACK | MAP_HUGETLB;

// Only some processors can make code unreadable, so it is readable on all.
int real_protection(int protection) {
  return (protection & PROT_EXEC) == 0 ? protection : protection | PROT_READ;
}

void check_fixed_place(address begin, word size) {
  require(begin >= 0 && begin <= end_of_addresses - size, ENOMEM);
  require(begin % page_bytes == 0, EINVAL);
  require(begin >= lowest_address, EPERM);
}

// Throws if the flags of `mmap` ask for what a node lacks. Returns the flags for the real kernel.
int real_flags(int flags, word size) {
  const int type = flags & MAP_TYPE;
  const bool has_file = (flags & MAP_ANONYMOUS) == 0;
  require((flags & MAP_HUGETLB) == 0, has_file ? EINVAL : ENOMEM);
  if (type == MAP_SHARED_VALIDATE && has_file) {
    require((flags & ~known_flags) == 0, EOPNOTSUPP);
    flags &= ~MAP_PRIVATE;
  } else {
    require(type == MAP_SHARED || type == MAP_PRIVATE, EINVAL);
  }
  // A node overcommits without limit, whatever memory the real host has.
  return (flags & effective_flags) | (size > small_mapping_bytes_max ? MAP_NORESERVE : 0);
}

word sys_mmap(thread& t, address hint, word size, int given_protection, int given_flags) {
  require(size != 0, EINVAL);
  require(size > 0 && size < end_of_addresses, ENOMEM);
  const int protection = real_protection(given_protection);
  const int flags = real_flags(given_flags, size);
  const bool is_shared = (flags & MAP_SHARED) != 0;
  const bool has_file = (flags & MAP_ANONYMOUS) == 0;
  if ((flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) != 0) check_fixed_place(hint, whole_pages(size));
  address_space& memory = *t.owner->memory;
  if (!is_shared && !has_file) {
    if ((flags & MAP_FIXED) != 0) {
      memory.remove(hint, hint + whole_pages(size));
      if (protection == given_protection && flags == given_flags) return call_passes;
    }
    return map_at_stable_place(
        *t.real, -1, false, {hint, size, protection, flags, -1, t.argument(5)});
  }
  const std::shared_ptr<open_file> file =
      has_file ? t.file(static_cast<int>(t.argument(4))) : nullptr;
  require(!has_file || file->may_read(), EACCES);
  const bool is_zeros = !has_file || file->path() == "/dev/zero";
  const std::shared_ptr<memory_object> object =
      is_zeros ? std::make_shared<shared_memory>(whole_pages(size)) : file->memory();
  const word offset = is_zeros ? 0 : t.argument(5);
  const bool may_write = is_shared && (!has_file || file->may_write());
  const address begin = map_at_stable_place(
      *t.real,
      object->descriptor(),
      may_write,
      {hint, size, protection, flags & ~MAP_ANONYMOUS, 0, offset});
  memory.remove(begin, begin + whole_pages(size));
  if (is_shared) memory.shared.add({begin, begin + whole_pages(size), offset, object});
  if (is_shared && (protection & PROT_WRITE) != 0) object->expect_writes();
  if ((protection & PROT_EXEC) == 0) return begin;
  patch_code(*t.real, begin);
  memory.has_new_code = true;
  return begin;
}

word sys_munmap(thread& t, address begin, word size) {
  require(begin % page_bytes == 0 && size > 0 && size < never, EINVAL);
  t.owner->memory->remove(begin, begin + whole_pages(size));
  return call_passes;
}

word sys_mprotect(thread& t, address begin, word size, int protection) {
  for (const shared_mapping& each : t.owner->memory->shared.overlapping(begin, begin + size))
    if ((protection & PROT_WRITE) != 0) each.object->expect_writes();
  if (real_protection(protection) == protection) return call_passes;
  return t.real->call(SYS_mprotect, {begin, size, real_protection(protection)});
}

// Returns the new place of a mapping that changes its size.
address remap_to_stable_place(thread& t, address begin, word size, word new_size, int flags) {
  if ((flags & MREMAP_FIXED) != 0) {
    check_fixed_place(t.argument(4), whole_pages(new_size));
    // From version 6.17 on, Linux can also move several mappings at once.
    const auto holds_all = [&](const region& each) {
      return each.begin <= begin && std::min(size, new_size) <= each.end - begin;
    };
    require(std::ranges::any_of(t.real->regions(), holds_all), EFAULT);
  }
  if (flags != MREMAP_MAYMOVE || new_size <= small_mapping_bytes_max)
    return t.real->call(SYS_mremap, {begin, size, new_size, flags, t.argument(4)});
  try {
    return t.real->call(SYS_mremap, {begin, size, new_size});
  } catch (const call_error& refused) {
    if (refused.number != ENOMEM) throw;
  }
  const address place = free_place(*t.real, whole_pages(new_size));
  return t.real->call(SYS_mremap, {begin, size, new_size, flags | MREMAP_FIXED, place});
}

word sys_mremap(thread& t, address begin, word size, word new_size, int flags) {
  if ((flags & ~(MREMAP_MAYMOVE | MREMAP_FIXED)) != 0) refuse_variant(t, "flags of mremap", EINVAL);
  require(begin % page_bytes == 0 && size >= 0 && size < end_of_addresses, EINVAL);
  require(new_size > 0 && new_size < end_of_addresses && flags != MREMAP_FIXED, EINVAL);
  require(begin >= 0 && begin < end_of_addresses, EFAULT);
  address_space& memory = *t.owner->memory;
  const std::vector<shared_mapping> old = memory.shared.overlapping(begin, begin + 1);
  if (old.empty() && (flags & MREMAP_FIXED) == 0 && new_size <= small_mapping_bytes_max)
    return call_passes;
  const address moved = remap_to_stable_place(t, begin, size, new_size, flags);
  memory.remove(begin, begin + whole_pages(size));
  memory.remove(moved, moved + whole_pages(new_size));
  for (const shared_mapping& was : old) {
    memory.shared.add(
        {moved, moved + whole_pages(new_size), was.offset + begin - was.begin, was.object});
  }
  return moved;
}

// After an error, the end of the heap stays where it was.
word sys_brk(thread& t, address wanted) {
  constexpr int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE | MAP_NORESERVE;
  address_space& memory = *t.owner->memory;
  if (wanted < memory.heap_begin || wanted > end_of_addresses) return memory.heap_end;
  const address old_end = whole_pages(memory.heap_end);
  const address end = whole_pages(wanted);
  try {
    if (end > old_end)
      t.real->call(SYS_mmap, {old_end, end - old_end, PROT_READ | PROT_WRITE, flags, -1, 0});
    if (end < old_end) t.real->call(SYS_munmap, {end, old_end - end});
    memory.heap_end = wanted;
  } catch (const call_error&) {
    return memory.heap_end;
  }
  return wanted;
}

// Linux drops these pages when memory gets scarce. Here that is always at once.
word free_pages(thread& t, address begin, word size) {
  try {
    t.real->call(SYS_madvise, {begin, size, MADV_FREE});
  } catch (const call_error& refused) {
    // With a gap in the range, the advice still holds for the rest.
    if (refused.number != ENOMEM) throw;
  }
  return t.real->call(SYS_madvise, {begin, size, MADV_DONTNEED});
}

// The filter leaves the advice whose effect depends on the real host.
word sys_madvise(thread& t, address begin, word size, int advice) {
  switch (advice) {
    case MADV_FREE:
      return free_pages(t, begin, size);
    case MADV_WILLNEED:
    case MADV_MERGEABLE:
    case MADV_UNMERGEABLE:
    case MADV_HUGEPAGE:
    case MADV_NOHUGEPAGE:
      // Linux can be built without these hints. This call only checks the range.
      require(size >= 0, EINVAL);
      return t.real->call(SYS_msync, {begin, size, MS_ASYNC});
    default:
      return -EINVAL;
  }
}

// The filter lets the registers FS and GS pass. The processor has none of the later features, such
// as shadow stacks and AMX.
word sys_arch_prctl(thread& /*t*/, int option) {
  if (option == ARCH_GET_CPUID) return 1;
  return option == ARCH_SET_CPUID ? -ENODEV : -EINVAL;
}

word sys_msync(thread& t, address begin, word size, int flags) {
  require(begin % page_bytes == 0 && size >= 0 && size < never, EINVAL);
  const address end = (flags & MS_SYNC) == 0 ? 0 : begin + whole_pages(size);
  for (const shared_mapping& each : t.owner->memory->shared.overlapping(begin, end)) {
    const word shift = each.offset - each.begin;
    each.object->sync_range(std::max(begin, each.begin) + shift, std::min(end, each.end) + shift);
  }
  return 0;
}

// Which pages are in memory depends on the real host, so all seem to be.
word sys_mincore(thread& t, address begin, word size, address to) {
  t.real->call(SYS_mincore, {begin, size, to});
  t.real->write(to, std::string(to_size(whole_pages(size) / page_bytes), '\1'));
  return 0;
}

word sys_memfd_create(thread& t, path_argument name, unsigned flags) {
  constexpr std::size_t longest_name = 249;
  require((flags & ~(MFD_CLOEXEC | MFD_ALLOW_SEALING)) == 0, EINVAL);
  require(name.size() <= longest_name, EINVAL);
  return add_descriptor(
      *t.owner,
      std::make_shared<memory_file>(
          std::make_shared<memory_file::content>(++t.node.last_number),
          "/memfd:" + name + " (deleted)",
          O_RDWR),
      (flags & MFD_CLOEXEC) == 0 ? 0 : O_CLOEXEC);
}

}  // namespace

void add_memory_calls(call_table& table) {
  table.add(SYS_brk, sys_brk);
  table.add(SYS_madvise, sys_madvise);
  table.add(SYS_arch_prctl, sys_arch_prctl);
  table.add(SYS_mmap, sys_mmap);
  table.add(SYS_munmap, sys_munmap);
  table.add(SYS_mprotect, sys_mprotect);
  table.add(SYS_mremap, sys_mremap);
  table.add(SYS_msync, sys_msync);
  table.add(SYS_mincore, sys_mincore);
  table.add(SYS_memfd_create, sys_memfd_create);
  table.add_ignored(
      {SYS_mlock, SYS_mlock2, SYS_munlock, SYS_mlockall, SYS_munlockall, SYS_membarrier});
}

}  // namespace atomix::guest
