// SPDX-License-Identifier: Apache-2.0
// The system calls that open, make, rename, list and remove files by their names.
#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/kernel/lifecycle.hpp"

#include <cstdio>
#include <optional>
#include <string>
#include <utility>

namespace atomix::guest {

namespace {

mode_t after_umask(const thread& t, mode_t mode) {
  return mode & ALLPERMS & ~t.owner->umask;
}

word open_named_pipe(thread& t, const std::string& path, const file_status& file, int flags) {
  const int access = flags & O_ACCMODE;
  t.node.tree.check_access(path, (access == O_WRONLY ? 0 : R_OK) | (access == O_RDONLY ? 0 : W_OK));
  const auto attempt = [&t, flags, pipe = t.node.pipes.open(path, file, flags)] {
    return pipe.is_done() ? std::optional<word>{add_descriptor(*t.owner, pipe.end, flags)}
                          : std::nullopt;
  };
  return wait_for(
      t, {.attempt = attempt, .restarts = true, .awaits = waiting_call::cause::other_thread});
}

word sys_openat(thread& t, int directory, path_argument name, int flags, mode_t mode) {
  if ((flags & O_TMPFILE) == O_TMPFILE) refuse_variant(t, "open with O_TMPFILE", EOPNOTSUPP);
  const bool is_exclusive = (flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL);
  const std::string resolved =
      resolve_at(t, directory, name, (flags & O_NOFOLLOW) == 0 && !is_exclusive);
  require((flags & O_CREAT) == 0 || !name.ends_with('/'), EISDIR);
  const bool may_be_named_pipe = t.node.tree.volume_of(resolved).is_writable() && !is_exclusive
                                 && (flags & (O_PATH | O_DIRECTORY)) == 0;
  const std::optional<file_status> found =
      may_be_named_pipe ? t.node.tree.status(resolved) : std::nullopt;
  if (found && S_ISFIFO(found->mode)) return open_named_pipe(t, resolved, *found, flags);
  return add_descriptor(*t.owner, t.node.tree.open(resolved, flags, after_umask(t, mode)), flags);
}

word sys_mkdirat(thread& t, int directory, path_argument name, mode_t mode) {
  t.node.tree.create(resolve_at(t, directory, name, false), S_IFDIR | after_umask(t, mode));
  return 0;
}

// Only root may make devices.
word sys_mknodat(thread& t, int directory, path_argument name, mode_t mode) {
  const mode_t kind = (mode & S_IFMT) == 0 ? S_IFREG : mode & S_IFMT;
  require(S_ISREG(kind) || S_ISFIFO(kind) || S_ISSOCK(kind), EPERM);
  t.node.tree.create(resolve_at(t, directory, name, false), kind | after_umask(t, mode));
  return 0;
}

word sys_symlinkat(thread& t, path_argument target, int directory, path_argument name) {
  require(!target.empty(), ENOENT);
  t.node.tree.create(resolve_at(t, directory, name, false), S_IFLNK | ACCESSPERMS, target);
  return 0;
}

word sys_readlinkat(thread& t, int directory, path_argument name, address to, word size) {
  require(size > 0, EINVAL);
  const std::string resolved = resolve_at(t, directory, name, false);
  require(!S_ISDIR(t.node.tree.existing(resolved).mode), EINVAL);
  const std::string target =
      t.node.tree.volume_of(resolved).link_target(resolved).substr(0, to_size(size));
  t.real->write(to, target);
  return std::ssize(target);
}

word sys_unlinkat(thread& t, int directory, path_argument name, int flags) {
  require((flags & AT_REMOVEDIR) == 0 || (name != "." && !name.ends_with("/.")), EINVAL);
  t.node.tree.remove(resolve_at(t, directory, name, false), (flags & AT_REMOVEDIR) != 0);
  return 0;
}

word sys_renameat2(
    thread& t, int from_directory, path_argument from, int to_directory, path_argument to) {
  const int flags =
      t.real->registers().orig_rax == SYS_renameat2 ? static_cast<int>(t.argument(4)) : 0;
  if ((flags & ~RENAME_NOREPLACE) != 0) refuse_variant(t, "renameat2 with RENAME_EXCHANGE", EINVAL);
  const std::string source = resolve_at(t, from_directory, from, false);
  const std::string target = resolve_at(t, to_directory, to, false);
  require(flags == 0 || !t.node.tree.status(target), EEXIST);
  t.node.tree.rename(source, target);
  return 0;
}

word sys_linkat(
    thread& t, int from_directory, path_argument from, int to_directory, path_argument to) {
  const bool follows =
      t.real->registers().orig_rax == SYS_linkat && (t.argument(4) & AT_SYMLINK_FOLLOW) != 0;
  const std::string source = resolve_at(t, from_directory, from, follows);
  t.node.tree.link(source, resolve_at(t, to_directory, to, false));
  return 0;
}

word sys_getdents64(thread& t, int descriptor, address to, unsigned size) {
  const auto directory = std::dynamic_pointer_cast<open_directory>(t.file(descriptor));
  require(directory != nullptr, ENOTDIR);
  const std::string records = directory->read_entries(size);
  t.real->write(to, records);
  return std::ssize(records);
}

word change_directory(thread& t, int directory, path_argument name) {
  const std::string resolved = resolve_at(t, directory, name, true);
  require(S_ISDIR(t.node.tree.existing(resolved).mode), ENOTDIR);
  t.owner->directory = t.node.tree.hold_directory(resolved);
  return 0;
}

word sys_getcwd(thread& t, address to, word size) {
  const std::string text = *t.owner->directory + '\0';
  require(t.node.tree.status(*t.owner->directory).has_value(), ENOENT);
  require(std::ssize(text) <= size, ERANGE);
  t.real->write(to, text);
  return std::ssize(text);
}

}  // namespace

void add_name_calls(call_table& table) {
  table.add(SYS_openat, sys_openat);
  table.add(
      SYS_open, +[](thread& t, path_argument name, int flags, mode_t mode) {
        return sys_openat(t, AT_FDCWD, name, flags, mode);
      });
  table.add(
      SYS_creat, +[](thread& t, path_argument name, mode_t mode) {
        return sys_openat(t, AT_FDCWD, name, O_CREAT | O_WRONLY | O_TRUNC, mode);
      });
  table.add(SYS_mkdirat, sys_mkdirat);
  table.add(
      SYS_mkdir, +[](thread& t, path_argument name, mode_t mode) {
        return sys_mkdirat(t, AT_FDCWD, name, mode);
      });
  table.add(SYS_mknodat, sys_mknodat);
  table.add(
      SYS_mknod, +[](thread& t, path_argument name, mode_t mode) {
        return sys_mknodat(t, AT_FDCWD, name, mode);
      });
  table.add(SYS_symlinkat, sys_symlinkat);
  table.add(
      SYS_symlink, +[](thread& t, path_argument target, path_argument name) {
        return sys_symlinkat(t, target, AT_FDCWD, name);
      });
  table.add(SYS_readlinkat, sys_readlinkat);
  table.add(
      SYS_readlink, +[](thread& t, path_argument name, address to, word size) {
        return sys_readlinkat(t, AT_FDCWD, name, to, size);
      });
  table.add(SYS_unlinkat, sys_unlinkat);
  table.add(
      SYS_unlink,
      +[](thread& t, path_argument name) { return sys_unlinkat(t, AT_FDCWD, name, 0); });
  table.add(
      SYS_rmdir,
      +[](thread& t, path_argument name) { return sys_unlinkat(t, AT_FDCWD, name, AT_REMOVEDIR); });
  table.add(SYS_renameat, sys_renameat2);
  table.add(SYS_renameat2, sys_renameat2);
  table.add(
      SYS_rename, +[](thread& t, path_argument from, path_argument to) {
        return sys_renameat2(t, AT_FDCWD, from, AT_FDCWD, to);
      });
  table.add(SYS_linkat, sys_linkat);
  table.add(
      SYS_link, +[](thread& t, path_argument from, path_argument to) {
        return sys_linkat(t, AT_FDCWD, from, AT_FDCWD, to);
      });
  table.add(SYS_getdents64, sys_getdents64);
  table.add(
      SYS_chdir,
      +[](thread& t, path_argument name) { return change_directory(t, AT_FDCWD, name); });
  table.add(
      SYS_fchdir, +[](thread& t, int directory) { return change_directory(t, directory, "."); });
  table.add(SYS_getcwd, sys_getcwd);
  table.add(
      SYS_umask, +[](thread& t, mode_t mask) -> word {
        return std::exchange(t.owner->umask, mask & ACCESSPERMS);
      });
}

}  // namespace atomix::guest
