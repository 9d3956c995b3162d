// SPDX-License-Identifier: Apache-2.0
/// \file Where mappings lie. Versions of Linux agree on the place of a small mapping: the highest
/// gap that fits. They differ in the alignment of large ones, in the size of the vDSO and in the
/// place of the heap, so the simulator decides those.
#pragma once

#include "sim/guest/tracing/tracee.hpp"

#include <array>

namespace atomix::guest {

/// The default of `vm.mmap_min_addr` in most distributions.
inline constexpr address lowest_address = 0x1'0000;
/// The end of a process's memory with four levels of page tables.
inline constexpr address end_of_addresses = 0x7fff'ffff'f000;

/// Returns the highest place for a new mapping of `size` bytes. Of the `flags` of `mmap`, only
/// MAP_32BIT counts. Throws ENOMEM.
[[nodiscard]] address free_place(const tracee& guest, word size, int flags = 0);

/// Does what `mmap` does with these `arguments`, at a place that is the same on each host.
/// `descriptor` is an open file of the simulator, or -1 for private memory.
address map_at_stable_place(
    tracee& guest, int descriptor, bool may_write, std::array<word, 6> arguments);

/// Unmaps the vDSO of the real kernel. Guests use that of `shared_pages`.
void remove_real_vdso(tracee& fresh);

}  // namespace atomix::guest
