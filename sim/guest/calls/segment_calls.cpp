// SPDX-License-Identifier: Apache-2.0
// The system calls for the shared memory of System V.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/calls/shared_memory.hpp"
#include "sim/guest/kernel/memory_layout.hpp"

#include <absl/strings/str_cat.h>
#include <sys/mman.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <vector>

namespace atomix::guest {

namespace {

std::uint64_t attachments_of(const node_state& node, const shared_segment& segment) {
  std::uint64_t count = 0;
  for (const auto& [id, each] : node.processes) {
    if (each->memory == nullptr) continue;
    count += to_size(
        std::ranges::count(
            each->memory->shared.overlapping(0, never), segment.memory, &shared_mapping::object));
  }
  return count;
}

// A removed segment lasts until nobody has it attached.
shared_segment& segment_with(node_state& node, int id) {
  std::erase_if(node.segments, [&node](const auto& each) {
    return (each.second.facts.shm_perm.mode & SHM_DEST) != 0
           && attachments_of(node, each.second) == 0;
  });
  require(node.segments.contains(id), EINVAL);
  return node.segments.at(id);
}

word sys_shmget(thread& t, key_t key, word size, int flags) {
  for (const auto& [id, segment] : t.node.segments) {
    if (key == IPC_PRIVATE || segment.facts.shm_perm.__key != key) continue;
    require((flags & (IPC_CREAT | IPC_EXCL)) != (IPC_CREAT | IPC_EXCL), EEXIST);
    require(to_size(size) <= segment.facts.shm_segsz, EINVAL);
    return id;
  }
  require(key == IPC_PRIVATE || (flags & IPC_CREAT) != 0, ENOENT);
  require(size > 0 && size < never, EINVAL);
  const auto id = static_cast<int>(++t.node.last_number);
  shared_segment& made =
      t.node.segments[id] = {{}, std::make_shared<shared_memory>(whole_pages(size))};
  ipc_perm& rights = made.facts.shm_perm;
  rights.__key = key;
  rights.uid = rights.cuid = t.owner->who.user.effective;
  rights.gid = rights.cgid = t.owner->who.group.effective;
  rights.mode = static_cast<mode_t>(flags) & ACCESSPERMS;
  made.facts.shm_segsz = to_size(size);
  made.facts.shm_cpid = t.owner->id;
  return id;
}

word sys_shmat(thread& t, int id, address wanted, int flags) {
  const shared_segment& segment = segment_with(t.node, id);
  const word size = whole_pages(static_cast<word>(segment.facts.shm_segsz));
  const bool may_write = (flags & SHM_RDONLY) == 0;
  const address begin = map_at_stable_place(
      *t.real,
      segment.memory->descriptor(),
      may_write,
      {wanted,
       size,
       PROT_READ | (may_write ? PROT_WRITE : 0),
       MAP_SHARED | (wanted == 0 ? 0 : MAP_FIXED_NOREPLACE)});
  t.owner->memory->shared.add({begin, begin + size, 0, segment.memory});
  return begin;
}

word sys_shmdt(thread& t, address begin) {
  const std::vector<shared_mapping> found = t.owner->memory->shared.overlapping(begin, begin + 1);
  require(!found.empty() && found.front().begin == begin, EINVAL);
  t.owner->memory->remove(begin, found.front().end);
  return t.real->call(SYS_munmap, {begin, found.front().end - begin});
}

word sys_shmctl(thread& t, int id, int command, address to) {
  shared_segment& segment = segment_with(t.node, id);
  if (command == IPC_RMID) {
    segment.facts.shm_perm.__key = IPC_PRIVATE;
    segment.facts.shm_perm.mode |= SHM_DEST;
    return 0;
  }
  if (command != IPC_STAT) refuse_variant(t, absl::StrCat("shmctl with command ", command), EINVAL);
  segment.facts.shm_nattch = attachments_of(t.node, segment);
  t.real->put(to, segment.facts);
  return 0;
}

}  // namespace

void add_segment_calls(call_table& table) {
  table.add(SYS_shmget, sys_shmget);
  table.add(SYS_shmat, sys_shmat);
  table.add(SYS_shmdt, sys_shmdt);
  table.add(SYS_shmctl, sys_shmctl);
}

}  // namespace atomix::guest
