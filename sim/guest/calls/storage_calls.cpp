// SPDX-License-Identifier: Apache-2.0
// The system calls that sync, resize and lock files.
#include "sim/guest/calls/call_table.hpp"

#include <absl/strings/str_cat.h>
#include <sys/file.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::guest {

namespace {

word sys_fsync(thread& t, int descriptor) {
  t.file(descriptor)->sync();
  return 0;
}

word sys_sync(thread& t) {
  const kernel_setup& setup = t.node.setup;
  const bool has_overlays = setup.is_root_writable || !setup.mounts.empty();
  for (const std::string& each : has_overlays ? std::vector<std::string>{"/"} : setup.volumes)
    t.node.tree.sync_all(*t.node.data, each);
  for (shared_disk* const each : t.node.shared_volumes)
    each->sync();
  return 0;
}

word truncate_file(open_file& file, word size) {
  require(file.may_write() && size >= 0, EINVAL);
  file.truncate(size);
  return 0;
}

// The disk reserves no space: a later write may still find it full.
word sys_fallocate(thread& t, int descriptor, int mode, word offset, word size) {
  constexpr word piece = 256 * page_bytes;
  const std::shared_ptr<open_file> file = t.file(descriptor);
  require(offset >= 0 && size > 0 && offset < never && size < never, EINVAL);
  require(file->may_write(), EBADF);
  require(S_ISREG(file->status().mode), ENODEV);
  if ((mode & ~(FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0)
    refuse_variant(t, absl::StrCat("fallocate with mode ", mode), EOPNOTSUPP);
  const word end = std::min(offset + size, file->status().size);
  const int flags = file->flags();
  file->set_flags(flags & ~O_APPEND);
  for (word at = offset; (mode & ~FALLOC_FL_KEEP_SIZE) != 0 && at < end;)
    at += file->write_at(at, std::string(to_size(std::min(piece, end - at)), '\0'));
  file->set_flags(flags);
  if ((mode & FALLOC_FL_KEEP_SIZE) != 0 || end == offset + size) return 0;
  require(
      file->status().device != data_device
          || to_size(offset + size - end) <= t.node.setup.disk->free_bytes(),
      ENOSPC);
  return truncate_file(*file, offset + size);
}

word take_lock(
    thread& t, const std::shared_ptr<open_file>& file, const file_lock& wanted, bool waits) {
  lock_table& locks = t.node.locks_of(*file);
  const auto wish = std::make_shared<const lock_wish>(lock_wish{file, wanted});
  if (waits) require(locks.begin_wait(wish), EDEADLK);
  const auto attempt = [&locks, wish, waits]() -> std::optional<word> {
    if (locks.conflict(*wish->file, wish->lock))
      return waits ? std::nullopt : std::optional<word>{-EAGAIN};
    locks.set(*wish->file, wish->lock);
    return 0;
  };
  using enum waiting_call::cause;
  const auto holder = &locks == &t.node.locks ? other_thread : outside;
  return wait_for(t, {.attempt = attempt, .restarts = true, .awaits = holder});
}

word sys_flock(thread& t, int descriptor, int operation) {
  const std::shared_ptr<open_file> file = t.file(descriptor);
  const int kind = operation & ~LOCK_NB;
  require(kind == LOCK_SH || kind == LOCK_EX || kind == LOCK_UN, EINVAL);
  file_lock wanted{0, file, true};
  wanted.node = t.node.setup.network->host();
  t.node.locks_of(*file).set(*file, wanted);  // as on Linux, a change first gives the old lock up
  wanted.type = kind == LOCK_SH ? F_RDLCK : kind == LOCK_EX ? F_WRLCK : F_UNLCK;
  return take_lock(t, file, wanted, (operation & LOCK_NB) == 0);
}

file_lock lock_of_range(open_file& file, const struct flock& range) {
  require(
      range.l_type >= F_RDLCK && range.l_type <= F_UNLCK && range.l_whence >= SEEK_SET
          && range.l_whence <= SEEK_END,
      EINVAL);
  const word origin = range.l_whence == SEEK_SET   ? 0
                      : range.l_whence == SEEK_CUR ? file.seek(0, SEEK_CUR)
                                                   : file.status().size;
  file_lock lock{.type = range.l_type};
  require(!__builtin_add_overflow(origin, range.l_start, &lock.begin), EOVERFLOW);
  if (range.l_len != 0 && __builtin_add_overflow(lock.begin, range.l_len, &lock.end))
    lock.end = file_lock::end_of_file;
  if (range.l_len < 0) std::swap(lock.begin, lock.end);
  require(lock.begin >= 0, EINVAL);
  return lock;
}

}  // namespace

word control_lock(thread& t, int descriptor, int command, address range) {
  const bool is_of_file = command >= F_OFD_GETLK && command <= F_OFD_SETLKW;
  const int action = is_of_file ? command - F_OFD_GETLK + F_GETLK : command;
  if (action < F_GETLK || action > F_SETLKW)
    refuse_variant(t, absl::StrCat("fcntl with command ", command), EINVAL);
  const std::shared_ptr<open_file> file = t.file(descriptor);
  auto told = t.real->get<struct flock>(range);
  file_lock wanted = lock_of_range(*file, told);
  is_of_file ? void(wanted.file = file) : void(wanted.process = t.owner->id);
  wanted.node = t.node.setup.network->host();
  if (action != F_GETLK) {
    require(
        wanted.type == F_UNLCK || (wanted.type == F_RDLCK ? file->may_read() : file->may_write()),
        EBADF);
    return take_lock(t, file, wanted, action == F_SETLKW);
  }
  told.l_type = F_UNLCK;
  if (const std::optional<file_lock> held = t.node.locks_of(*file).conflict(*file, wanted)) {
    std::tie(told.l_type, told.l_whence, told.l_start) =
        std::tuple{held->type, short{SEEK_SET}, held->begin};
    told.l_len = held->end == file_lock::end_of_file ? 0 : held->end - held->begin;
    told.l_pid = held->process == 0 ? -1 : held->node == wanted.node ? held->process : 0;
  }
  t.real->put(range, told);
  return 0;
}

void add_storage_calls(call_table& table) {
  table.add(SYS_fsync, sys_fsync);
  table.add(SYS_fdatasync, sys_fsync);
  table.add(SYS_sync, sys_sync);
  table.add(SYS_syncfs, sys_sync);
  table.add(
      SYS_ftruncate,
      +[](thread& t, int file, word size) { return truncate_file(*t.file(file), size); });
  table.add(
      SYS_truncate, +[](thread& t, path_argument name, word size) {
        return truncate_file(
            *t.node.tree.open(resolve_at(t, AT_FDCWD, name, true), O_WRONLY, 0), size);
      });
  table.add(SYS_fallocate, sys_fallocate);
  table.add(SYS_flock, sys_flock);
  // These are hints. In particular, sync_file_range makes nothing durable.
  table.add_ignored({SYS_fadvise64, SYS_readahead, SYS_sync_file_range});
}

}  // namespace atomix::guest
