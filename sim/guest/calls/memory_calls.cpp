// SPDX-License-Identifier: Apache-2.0
// The system calls that map memory. The filter lets brk, madvise and plain allocations pass.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/calls/shared_memory.hpp"
#include "sim/guest/files/memory_file.hpp"
#include "sim/guest/kernel/lifecycle.hpp"
#include "sim/guest/tracing/processor.hpp"

#include <sys/mman.h>

#include <memory>
#include <string>
#include <vector>

namespace atomix::guest {

namespace {

word map_memory(thread& t, address hint, word size, int protection, int flags) {
  const bool is_shared = (flags & MAP_SHARED) != 0;
  const bool has_file = (flags & MAP_ANONYMOUS) == 0;
  address_space& memory = *t.owner->memory;
  require(size > 0 && (flags & MAP_TYPE) != 0, EINVAL);
  require(size < never, ENOMEM);
  if (!is_shared && !has_file) {
    memory.remove(hint, hint + whole_pages(size));
    return call_passes;
  }
  const std::shared_ptr<open_file> file =
      has_file ? t.file(static_cast<int>(t.argument(4))) : nullptr;
  require(!has_file || file->may_read(), EACCES);
  const bool is_zeros = !has_file || file->path() == "/dev/zero";
  const std::shared_ptr<memory_object> object =
      is_zeros ? std::make_shared<shared_memory>(whole_pages(size)) : file->memory();
  const word offset = is_zeros ? 0 : t.argument(5);
  const bool may_write = is_shared && (!has_file || file->may_write());
  const address begin = t.real->map(
      object->descriptor(), may_write, {hint, size, protection, flags & ~MAP_ANONYMOUS, 0, offset});
  memory.remove(begin, begin + whole_pages(size));
  if (is_shared) memory.shared.add({begin, begin + whole_pages(size), offset, object});
  if (is_shared && (protection & PROT_WRITE) != 0) object->expect_writes();
  if ((protection & PROT_EXEC) == 0) return begin;
  patch_code(*t.real, begin);
  memory.has_new_code = true;
  return begin;
}

word unmap_memory(thread& t, address begin, word size) {
  require(begin % page_bytes == 0 && size > 0 && size < never, EINVAL);
  t.owner->memory->remove(begin, begin + whole_pages(size));
  return call_passes;
}

word protect_memory(thread& t, address begin, word size, int protection) {
  for (const shared_mapping& each : t.owner->memory->shared.overlapping(begin, begin + size))
    if ((protection & PROT_WRITE) != 0) each.object->expect_writes();
  return call_passes;
}

word remap_memory(thread& t, address begin, word size, word new_size, int flags) {
  address_space& memory = *t.owner->memory;
  const std::vector<shared_mapping> old = memory.shared.overlapping(begin, begin + 1);
  if (old.empty() && (flags & MREMAP_FIXED) == 0) return call_passes;
  const address moved = t.real->call(SYS_mremap, {begin, size, new_size, flags, t.argument(4)});
  memory.remove(begin, begin + whole_pages(size));
  memory.remove(moved, moved + whole_pages(new_size));
  for (const shared_mapping& was : old) {
    memory.shared.add(
        {moved, moved + whole_pages(new_size), was.offset + begin - was.begin, was.object});
  }
  return moved;
}

word sync_memory(thread& t, address begin, word size, int flags) {
  require(begin % page_bytes == 0 && size >= 0 && size < never, EINVAL);
  const address end = (flags & MS_SYNC) == 0 ? 0 : begin + whole_pages(size);
  for (const shared_mapping& each : t.owner->memory->shared.overlapping(begin, end)) {
    const word shift = each.offset - each.begin;
    each.object->sync_range(std::max(begin, each.begin) + shift, std::min(end, each.end) + shift);
  }
  return 0;
}

// Which pages are in memory depends on the real computer, so all seem to be.
word tell_residence(thread& t, address begin, word size, address to) {
  t.real->call(SYS_mincore, {begin, size, to});
  t.real->write(to, std::string(to_size(whole_pages(size) / page_bytes), '\1'));
  return 0;
}

word open_memory_file(thread& t, path_argument name, unsigned flags) {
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
  for (const long unfiltered : {SYS_brk, SYS_madvise, SYS_arch_prctl})
    table.add(unfiltered, +[](thread&) { return call_passes; });
  table.add(SYS_mmap, map_memory);
  table.add(SYS_munmap, unmap_memory);
  table.add(SYS_mprotect, protect_memory);
  table.add(SYS_mremap, remap_memory);
  table.add(SYS_msync, sync_memory);
  table.add(SYS_mincore, tell_residence);
  table.add(SYS_memfd_create, open_memory_file);
  table.add_ignored(
      {SYS_mlock, SYS_mlock2, SYS_munlock, SYS_mlockall, SYS_munlockall, SYS_membarrier});
}

}  // namespace atomix::guest
