// SPDX-License-Identifier: Apache-2.0
// Files, their names and their locks.
#include <dirent.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include <cstdlib>
#include <set>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {
namespace {

void show_status(const char* path) {
  struct stat file{};
  if (SHOW(lstat(path, &file)) != 0) return;
  const bool is_directory = S_ISDIR(file.st_mode);
  std::printf(
      "%s: mode %o, %lu links, %ld bytes\n",
      path,
      file.st_mode,
      is_directory ? 0 : file.st_nlink,
      is_directory ? 0 : file.st_size);
}

long lock_range(int file, int command, short type, long start, long length) {
  struct flock range{type, SEEK_SET, start, length, 0};
  const int result = fcntl(file, command, &range);
  if (command == F_GETLK)
    std::printf("type %d from %ld for %ld\n", range.l_type, range.l_start, range.l_len);
  return result;
}

}  // namespace

void use_files() {
  char bytes[9] = "abcdefgh";
  const iovec parts[2] = {{bytes, 2}, {bytes + 4, 3}};
  umask(027);
  const int file = static_cast<int>(SHOW(open("f", O_CREAT | O_RDWR | O_EXCL, 0666)));
  SHOW(open("f", O_CREAT | O_RDWR | O_EXCL, 0666));
  SHOW(write(file, bytes, 5));
  SHOW(writev(file, parts, 2));
  SHOW(pwrite(file, "xy", 2, 14));
  SHOW(pwritev(file, parts, 2, 1));
  SHOW(lseek(file, -3, SEEK_END));
  SHOW(readv(file, parts, 2));
  SHOW(read(file, bytes, 4));
  SHOW(lseek(file, -99, SEEK_CUR));
  SHOW(pread(file, bytes, 1, -1));
  SHOW(preadv(file, parts, 2, 0));
  show_content(file);
  SHOW(
      ftruncate(file, 3) + truncate("f", 6) + fallocate(file, 0, 4, 5) + fsync(file)
      + fdatasync(file));
  SHOW(fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 1, 1));
  const int appender = open("f", O_WRONLY | O_APPEND | O_CLOEXEC);
  SHOW(write(appender, "z", 1) + pwrite(appender, "y", 1, 0));
  SHOW(read(appender, bytes, 1));
  SHOW(fcntl(appender, F_GETFL) + fcntl(appender, F_GETFD));
  SHOW(dup2(file, 9) + fcntl(file, F_DUPFD, 9) + dup(file) + dup3(file, 20, O_CLOEXEC));
  SHOW(lseek(9, 2, SEEK_SET) + lseek(file, 0, SEEK_CUR));
  SHOW(close_range(9, 30, 0) + close(9));
  SHOW(isatty(file) + ioctl(file, FIOCLEX) + fcntl(file, F_GETFD));
  const int copy = open("g", O_CREAT | O_RDWR, 0600);
  SHOW(copy_file_range(file, nullptr, copy, nullptr, 4, 0));
  SHOW(sendfile(copy, file, nullptr, 2));
  show_content(copy);
  show_status("f");
  SHOW(unlink("f"));
  show_content(file);
  SHOW(ftruncate(open("g", O_RDONLY), 0));
  show_content(open("g", O_RDWR | O_TRUNC));
}

void use_names() {
  char target[9] = {};
  umask(022);
  SHOW(mkdir("d", 0777) + mkdir("d/e", 0700) + close(creat("d/f", 0640)));
  SHOW(mkdir("d", 0777));
  SHOW(mkdir("x/y", 0777));
  SHOW(open("d/f/g", O_RDONLY));
  SHOW(open("d/f/", O_RDONLY));
  SHOW(open("d", O_WRONLY));
  SHOW(open("d/f", O_DIRECTORY));
  SHOW(rmdir("d"));
  SHOW(unlink("d"));
  SHOW(rename("d", "d/e/inside"));
  SHOW(rename("d/f", "d/e"));
  SHOW(
      link("d/f", "hard") + symlink("d/f", "soft") + symlink("loop", "loop")
      + symlink("d/e", "deep"));
  SHOW(renameat2(AT_FDCWD, "hard", AT_FDCWD, "soft", RENAME_NOREPLACE));
  SHOW(open("loop", O_RDONLY));
  SHOW(open("soft", O_RDONLY | O_NOFOLLOW));
  SHOW(access("deep/../f", R_OK) + chmod("soft", 0604) + readlink("soft", target, 2));
  SHOW(readlink("hard", target, 8));
  const timespec times[2] = {{0, UTIME_OMIT}, {1234, 5}};
  struct statx more{};
  SHOW(utimensat(AT_FDCWD, "hard", times, 0) + statx(AT_FDCWD, "soft", 0, STATX_MTIME, &more));
  SHOW(more.stx_mtime.tv_sec);
  DIR* const listing = opendir("d");
  const int directory = listing == nullptr ? -1 : dirfd(listing);
  if (directory < 0) std::abort();
  SHOW(
      rename("d", "moved") + mkdirat(directory, "new", 0755) + fsync(directory)
      + unlinkat(directory, "e", AT_REMOVEDIR));
  for (const char* path : {"hard", "soft", "moved", "moved/new", "d"})
    show_status(path);
  SHOW(fchdir(directory) + chdir("new/.."));
  char place[4096] = {};
  if (getcwd(place, sizeof place) != nullptr) std::puts(std::strrchr(place, '/'));
  std::set<std::string> names;
  while (const dirent* const entry = readdir(listing))
    names.insert(entry->d_name + std::to_string(entry->d_type));
  closedir(listing);
  for (const std::string& name : names)
    std::puts(name.c_str());
}

void use_locks() {
  const int file = open("f", O_CREAT | O_RDWR, 0600);
  const auto look_from_child = [file] {
    return status_of(start_child([file] {
      SHOW(lock_range(file, F_GETLK, F_WRLCK, 12, 0));
      SHOW(lock_range(file, F_SETLK, F_RDLCK, 0, 5));
      SHOW(lock_range(file, F_SETLK, F_WRLCK, 5, 2));
    }));
  };
  SHOW(lock_range(file, F_SETLK, F_WRLCK, 0, 10) + lock_range(file, F_SETLK, F_WRLCK, 10, 10));
  SHOW(look_from_child());
  SHOW(lock_range(file, F_SETLK, F_UNLCK, 5, 2) + lock_range(file, F_SETLK, F_RDLCK, 0, 5));
  SHOW(look_from_child());
  const pid_t waiter =
      start_child([file] { _exit(static_cast<int>(lock_range(file, F_SETLKW, F_WRLCK, 0, 0))); });
  close(open("f", O_RDONLY));
  SHOW(status_of(waiter));
  const int other = open("f", O_RDWR);
  SHOW(lock_range(other, F_OFD_SETLK, F_WRLCK, 0, 1));
  SHOW(lock_range(file, F_OFD_SETLK, F_RDLCK, 0, 0));
  SHOW(flock(other, LOCK_SH) + flock(file, LOCK_SH));
  SHOW(flock(file, LOCK_EX | LOCK_NB));
  close(other);
  SHOW(flock(file, LOCK_EX | LOCK_NB) + lock_range(file, F_OFD_SETLK, F_RDLCK, 0, 0));
}

}  // namespace guest_program
