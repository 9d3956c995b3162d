// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/memory_layout.hpp"

#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <vector>

namespace atomix::guest {

namespace {

// Linux leaves 128 MiB to a stack whose limit is 8 MiB.
constexpr address end_of_mappings = end_of_addresses - (word{128} << 20U);

}  // namespace

address free_place(const tracee& guest, word size, int flags) {
  const bool is_low = (flags & MAP_32BIT) != 0;
  address end = is_low ? word{2} << 30U : end_of_mappings;
  const std::vector<region> all = guest.regions();
  for (auto each = all.rbegin(); each != all.rend() && end - each->end < size; ++each)
    end = std::min(end, each->begin);
  require(end - size >= (is_low ? word{1} << 30U : lowest_address), ENOMEM);
  return end - size;
}

address map_at_stable_place(
    tracee& guest, int descriptor, bool may_write, std::array<word, 6> arguments) {
  const word size = whole_pages(arguments[1]);
  const auto flags = static_cast<int>(arguments[3]);
  const auto map = [&](address place, int more_flags) {
    arguments[0] = place;
    arguments[3] = flags | more_flags;
    return descriptor < 0 ? guest.call(SYS_mmap, arguments)
                          : guest.map(descriptor, may_write, arguments);
  };
  if ((flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) != 0) return map(arguments[0], 0);
  const address hint = arguments[0] / page_bytes * page_bytes;
  if (hint >= lowest_address && hint <= end_of_mappings - size && (flags & MAP_32BIT) == 0) {
    try {
      return map(hint, MAP_FIXED_NOREPLACE);
    } catch (const call_error& refused) {
      if (refused.number != EEXIST) throw;
    }
  }
  if (size <= small_mapping_bytes_max) return map(0, 0);
  return map(free_place(guest, size, flags), MAP_FIXED_NOREPLACE);
}

void remove_real_vdso(tracee& fresh) {
  for (const region& each : fresh.regions()) {
    if (each.path != "[vdso]" && !each.path.starts_with("[vvar")) continue;
    try {
      fresh.call(SYS_munmap, {each.begin, each.end - each.begin});
    } catch (const call_error& refused) {
      // Linux can be built to seal these pages. Guests run there too, at other addresses.
      if (refused.number != EPERM) throw;
    }
  }
}

}  // namespace atomix::guest
