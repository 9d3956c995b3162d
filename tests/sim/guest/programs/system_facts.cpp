// SPDX-License-Identifier: Apache-2.0
// What C libraries and runtimes ask about their system: the auxiliary vector, the mounts, process 1
// and the modes of a terminal. The C library's own `termios` conflicts with that of the kernel.
#include <asm/termbits.h>
#include <sys/auxv.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fstream>
#include <iterator>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {
namespace {

std::string text_of(const char* path) {
  std::ifstream file{path};
  return {std::istreambuf_iterator<char>{file}, {}};
}

bool has(const char* path, const std::string& part) {
  return text_of(path).find(part) != std::string::npos;
}

long lines_of(const char* path) {
  return std::ranges::count(text_of(path), '\n');
}

void compare_auxiliary_vectors() {
  char** after_variables = environ;
  while (*after_variables++ != nullptr) {
  }
  const std::string vector = text_of("/proc/self/auxv");
  SHOW(vector.size() > 16 && vector.ends_with(std::string(16, '\0')));
  SHOW(std::memcmp(vector.data(), static_cast<void*>(after_variables), vector.size()));
  SHOW(getauxval(AT_PAGESZ) + getauxval(AT_CLKTCK));
  // Linux has this option from version 6.4 on.
  std::string copy(vector.size(), 'x');
  const long size = prctl(0x4155'5856, copy.data(), copy.size(), 0L, 0L);
  SHOW(size == -1 ? errno == EINVAL : size >= std::ssize(copy) && copy == vector);
  SHOW(prctl(0x4155'5856, copy.data(), copy.size(), 1L, 0L));
}

void show_modes(int terminal) {
  termios2 modes{};
  SHOW(ioctl(terminal, TCGETS2, &modes));
  std::printf("modes %o %o %u %u\n", modes.c_cflag, modes.c_lflag, modes.c_ispeed, modes.c_ospeed);
}

}  // namespace

void use_system_facts() {
  compare_auxiliary_vectors();
  struct stat status{};
  struct statfs space{};
  stat("/proc", &status);
  const std::string device =
      std::to_string(major(status.st_dev)) + ":" + std::to_string(minor(status.st_dev));
  SHOW(has("/proc/self/mountinfo", " " + device + " / /proc "));
  SHOW(has("/proc/mounts", " /proc proc "));
  SHOW(text_of("/proc/mounts") == text_of("/proc/self/mounts"));
  SHOW(lines_of("/proc/mounts") == lines_of("/proc/self/mountinfo"));
  SHOW(statfs("/proc", &space) + space.f_type + static_cast<long>(space.f_blocks));
  SHOW(fstatfs(open("/sys", O_RDONLY), &space) + space.f_type);
  SHOW(text_of("/proc/1/stat").starts_with("1 ("));
  SHOW(has("/proc/1/status", "\nPPid:\t0\n"));
  SHOW(lines_of("/proc/1/comm"));
  SHOW(getpgid(1) >= 0 && getsid(1) >= 0);
  std::array<int, 2> ends{};
  SHOW(pipe(ends.data()) + fchmod(ends[0], 0600));
  // NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): each error is shown, also EBADF
  SHOW(fchmod(socket(AF_UNIX, SOCK_STREAM, 0), 0600));
}

void use_terminal_modes() {
  const int master = posix_openpt(O_RDWR | O_NOCTTY);
  unlockpt(master);
  const int slave = ioctl(master, TIOCGPTPEER, O_RDWR | O_NOCTTY);
  show_modes(slave);
  termios2 modes{};
  SHOW(ioctl(master, TCGETS2, &modes));
  modes.c_lflag &= ~tcflag_t{ECHO};
  modes.c_cflag = B115200 | CS7 | PARENB;
  SHOW(ioctl(slave, TCSETS2, &modes));
  show_modes(master);
  modes.c_cflag = BOTHER | BOTHER << IBSHIFT | CS8;
  modes.c_ispeed = 12'345;
  modes.c_ospeed = 54'321;
  SHOW(ioctl(slave, TCSETSW2, &modes));
  show_modes(slave);
  // The older request leaves the speeds at the end alone.
  modes.c_ospeed = 1;
  SHOW(ioctl(slave, TCGETS, &modes) + static_cast<long>(modes.c_ospeed));
  modes.c_cflag = B9600 | CS8;
  SHOW(ioctl(slave, TCSETS, &modes));
  show_modes(slave);
  char first = 0;
  int unread = -1;
  SHOW(write(master, "ab\n", 3) + read(slave, &first, 1));
  SHOW(ioctl(slave, TCSETSF2, &modes));
  SHOW(ioctl(slave, FIONREAD, &unread) + unread);
  SHOW(ioctl(slave, TCGETS2, nullptr));
  SHOW(ioctl(open("/dev/null", O_RDWR), TCGETS2, &modes));
}

}  // namespace guest_program
