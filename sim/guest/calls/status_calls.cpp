// SPDX-License-Identifier: Apache-2.0
// The system calls that show and change the rights, times and sizes of files.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/kernel/mount_list.hpp"

#include <sys/statvfs.h>
#include <sys/vfs.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstdint>
#include <string>

namespace atomix::guest {

namespace {

bool means_descriptor(int directory, path_argument name, int flags) {
  return name.empty() && (flags & AT_EMPTY_PATH) != 0 && directory != AT_FDCWD;
}

std::string resolve_with(thread& t, int directory, path_argument name, int flags) {
  const bool is_itself = name.empty() && (flags & AT_EMPTY_PATH) != 0;
  return resolve_at(t, directory, is_itself ? "." : name, (flags & AT_SYMLINK_NOFOLLOW) == 0);
}

file_status status_at(thread& t, int directory, path_argument name, int flags) {
  if (means_descriptor(directory, name, flags)) return t.file(directory)->status();
  return t.node.tree.existing(resolve_with(t, directory, name, flags));
}

word blocks_of(const file_status& file) {
  return whole_pages(file.size) / S_BLKSIZE;
}

word sys_newfstatat(thread& t, int directory, path_argument name, address to, int flags) {
  const file_status file = status_at(t, directory, name, flags);
  struct stat told{};
  told.st_dev = file.device;
  told.st_ino = file.number;
  told.st_nlink = file.links;
  told.st_mode = file.mode;
  told.st_uid = file.owner.user;
  told.st_gid = file.owner.group;
  told.st_size = file.size;
  told.st_blksize = page_bytes;
  told.st_blocks = blocks_of(file);
  told.st_atim = told.st_mtim = told.st_ctim = timespec_of(file.modified);
  t.real->write(to, bytes_of(told));
  return 0;
}

word sys_statx(thread& t, int directory, path_argument name, int flags) {
  const file_status file = status_at(t, directory, name, flags);
  struct statx told{};
  told.stx_mask = STATX_BASIC_STATS;
  told.stx_dev_minor = static_cast<std::uint32_t>(file.device);
  told.stx_ino = file.number;
  told.stx_nlink = static_cast<std::uint32_t>(file.links);
  told.stx_mode = static_cast<std::uint16_t>(file.mode);
  told.stx_uid = file.owner.user;
  told.stx_gid = file.owner.group;
  told.stx_size = to_size(file.size);
  told.stx_blksize = page_bytes;
  told.stx_blocks = to_size(blocks_of(file));
  told.stx_mtime.tv_sec = file.modified / second;
  told.stx_mtime.tv_nsec = static_cast<std::uint32_t>(file.modified % second);
  told.stx_atime = told.stx_ctime = told.stx_mtime;
  t.real->write(t.argument(4), bytes_of(told));
  return 0;
}

// The host's files count as an empty disk, since their real size differs between machines.
word tell_space(thread& t, const std::string& path, address to) {
  constexpr std::uint64_t size = std::uint64_t{64} << 30U;
  constexpr word flags_are_valid = 0x20;
  const file_system_kind kind = file_system_at(t.node, path);
  struct statfs told{};
  told.f_type = kind.magic;
  told.f_bsize = told.f_frsize = page_bytes;
  told.f_flags = flags_are_valid | (kind.disk == nullptr ? ST_RDONLY : 0);
  if (kind.disk != nullptr || kind.type == "ext4")
    told.f_blocks = told.f_bfree = told.f_bavail = told.f_files = told.f_ffree = size / page_bytes;
  if (kind.disk != nullptr) {
    const std::uint64_t unused = size - std::min(size, kind.disk->used_bytes());
    told.f_bfree = told.f_bavail = std::min(kind.disk->free_bytes(), unused) / page_bytes;
  }
  told.f_namelen = NAME_MAX;
  t.real->write(to, bytes_of(told));
  return 0;
}

word sys_statfs(thread& t, path_argument name, address to) {
  const std::string path = resolve_at(t, AT_FDCWD, name, true);
  t.node.tree.check_access(path, F_OK);
  return tell_space(t, path, to);
}

// What has no name in the tree, such as a pipe or a memfd, lies in memory.
word sys_fstatfs(thread& t, int descriptor, address to) {
  const std::string path = t.file(descriptor)->path();
  const bool is_in_tree = path.starts_with('/') && !path.starts_with("/memfd:");
  return tell_space(t, is_in_tree ? path : "/dev/shm", to);
}

word sys_faccessat2(thread& t, int directory, path_argument name, int rights, int flags) {
  require((rights & ~(R_OK | W_OK | X_OK)) == 0, EINVAL);
  t.node.tree.check_access(resolve_with(t, directory, name, flags), rights);
  return 0;
}

// An open file of the host cannot change, but an overlay can change its copy.
word change_at(thread& t, int directory, path_argument name, int flags, const status_change& what) {
  file_tree& tree = t.node.tree;
  const std::shared_ptr<open_file> file =
      means_descriptor(directory, name, flags) ? t.file(directory) : nullptr;
  const std::string path = file ? file->path() : resolve_with(t, directory, name, flags);
  const file_status found = file ? file->status() : tree.existing(path);
  tree.check_change(path, found, what);
  const bool has_own_state = file && found.device != host_device;
  has_own_state ? file->change(what) : tree.volume_of(path).change(path, what);
  return 0;
}

word sys_fchmodat(thread& t, int directory, path_argument name, mode_t mode) {
  return change_at(t, directory, name, AT_EMPTY_PATH, {.rights = mode & ALLPERMS});
}

// NOLINTNEXTLINE(readability-function-size): Linux gives it these parameters
word sys_fchownat(
    thread& t, int directory, path_argument name, uid_t user, gid_t group, int flags) {
  status_change what;
  if (user != ~0U) what.user = user;
  if (group != ~0U) what.group = group;
  return change_at(t, directory, name, flags, what);
}

template <int flags>
word sys_chown(thread& t, path_argument name, uid_t user, gid_t group) {
  return sys_fchownat(t, AT_FDCWD, name, user, group, flags);
}

word sys_utimensat(thread& t, int directory, address name, address times, int flags) {
  const timespec given =
      times == 0 ? timespec{0, UTIME_NOW} : t.real->get<std::array<timespec, 2>>(times)[1];
  status_change what;
  if (given.tv_nsec != UTIME_OMIT)
    what.modified = given.tv_nsec == UTIME_NOW ? t.node.clock.time_of_day() : moment_of(given);
  return name == 0 ? change_at(t, directory, "", AT_EMPTY_PATH, what)
                   : change_at(t, directory, t.real->read_text(name), flags, what);
}

}  // namespace

void add_status_calls(call_table& table) {
  table.add(SYS_newfstatat, sys_newfstatat);
  table.add(
      SYS_stat, +[](thread& t, path_argument name, address to) {
        return sys_newfstatat(t, AT_FDCWD, name, to, 0);
      });
  table.add(
      SYS_lstat, +[](thread& t, path_argument name, address to) {
        return sys_newfstatat(t, AT_FDCWD, name, to, AT_SYMLINK_NOFOLLOW);
      });
  table.add(
      SYS_fstat, +[](thread& t, int file, address to) {
        return sys_newfstatat(t, file, "", to, AT_EMPTY_PATH);
      });
  table.add(SYS_statx, sys_statx);
  table.add(SYS_statfs, sys_statfs);
  table.add(SYS_fstatfs, sys_fstatfs);
  table.add(SYS_faccessat2, sys_faccessat2);
  table.add(
      SYS_faccessat, +[](thread& t, int directory, path_argument name, int rights) {
        return sys_faccessat2(t, directory, name, rights, 0);
      });
  table.add(
      SYS_access, +[](thread& t, path_argument name, int rights) {
        return sys_faccessat2(t, AT_FDCWD, name, rights, 0);
      });
  table.add(SYS_fchmodat, sys_fchmodat);
  table.add(
      SYS_chmod, +[](thread& t, path_argument name, mode_t mode) {
        return sys_fchmodat(t, AT_FDCWD, name, mode);
      });
  table.add(
      SYS_fchmod,
      +[](thread& t, int file, mode_t mode) { return sys_fchmodat(t, file, "", mode); });
  table.add(SYS_fchownat, sys_fchownat);
  table.add(
      SYS_fchown, +[](thread& t, int file, uid_t user, gid_t group) {
        return sys_fchownat(t, file, "", user, group, AT_EMPTY_PATH);
      });
  table.add(SYS_chown, sys_chown<0>);
  table.add(SYS_lchown, sys_chown<AT_SYMLINK_NOFOLLOW>);
  table.add(SYS_utimensat, sys_utimensat);
  // The disks have no extended attributes.
  table.add_constant(
      {SYS_getxattr,
       SYS_lgetxattr,
       SYS_fgetxattr,
       SYS_setxattr,
       SYS_lsetxattr,
       SYS_fsetxattr,
       SYS_listxattr,
       SYS_llistxattr,
       SYS_flistxattr},
      -EOPNOTSUPP);
}

}  // namespace atomix::guest
