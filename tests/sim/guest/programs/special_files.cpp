// SPDX-License-Identifier: Apache-2.0
// Named pipes, terminals, and the descriptors of memory and of processes.
#include <poll.h>
#include <pty.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <termios.h>

#include <array>
#include <csignal>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {
namespace {

int events_of(int descriptor, int wait_ms) {
  pollfd wanted{descriptor, POLLIN, 0};
  poll(&wanted, 1, wait_ms);
  return wanted.revents;
}

// A terminal of Linux passes bytes on in pieces, so this reads until it has them all.
void show_next(int descriptor, std::size_t size) {
  for (char c = 0; size > 0 && read(descriptor, &c, 1) == 1; --size)
    std::printf("%02x", c);
  std::puts(".");
}

}  // namespace

void use_named_pipes() {
  std::array<char, 8> bytes{};
  struct stat status{};
  SHOW(mkfifo("pipe", 0600));
  SHOW(mkfifo("pipe", 0600));
  SHOW(stat("pipe", &status) == 0 && S_ISFIFO(status.st_mode));
  SHOW(open("pipe", O_WRONLY | O_NONBLOCK));
  const int reader = open("pipe", O_RDONLY | O_NONBLOCK);
  SHOW(events_of(reader, 0));
  SHOW(read(reader, bytes.data(), bytes.size()));
  const int writer = open("pipe", O_WRONLY);
  SHOW(read(reader, bytes.data(), bytes.size()));
  SHOW(write(writer, "abc", 3));
  close(writer);
  SHOW(events_of(reader, 0));
  close(reader);

  const int both = open("pipe", O_RDWR | O_NONBLOCK);
  SHOW(read(both, bytes.data(), bytes.size()));
  close(both);

  const pid_t child = start_child([] { write(open("pipe", O_WRONLY), "late", 4); });
  show_next(open("pipe", O_RDONLY), 5);
  SHOW(status_of(child));
}

void use_terminals() {
  int master = -1;
  int slave = -1;
  std::array<char, 64> name{};
  std::array<char, 8> bytes{};
  SHOW(openpty(&master, &slave, name.data(), nullptr, nullptr));
  SHOW(isatty(slave));
  SHOW(close(open(name.data(), O_RDWR | O_NOCTTY)));
  SHOW(write(slave, "out\n", 4));
  show_next(master, 5);
  SHOW(write(master, "one\rtwo\n\4", 9));
  show_next(master, 10);
  for (int line = 0; line < 3; ++line)
    SHOW(read(slave, bytes.data(), bytes.size()));

  termios modes{};
  SHOW(tcgetattr(slave, &modes));
  cfmakeraw(&modes);
  SHOW(tcsetattr(slave, TCSANOW, &modes));
  SHOW(write(master, "a\r", 2));
  show_next(slave, 2);
  close(slave);
  SHOW(read(master, bytes.data(), bytes.size()));
}

void use_memory_files() {
  constexpr std::size_t page = 4096;
  const int file = memfd_create("name", MFD_CLOEXEC);
  SHOW(fcntl(file, F_GETFD));
  SHOW(write(file, "abc", 3));
  SHOW(ftruncate(file, 6));
  auto* const shared =
      static_cast<char*>(mmap(nullptr, page, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0));
  SHOW(status_of(start_child([shared] { shared[4] = 'e'; })));
  show_content(file);
  const int again = open(("/proc/self/fd/" + std::to_string(file)).c_str(), O_RDONLY);
  show_next(again, 2);
  SHOW(write(again, "x", 1));
  for (const int sharing : {MAP_SHARED, MAP_PRIVATE}) {
    auto* const zeros = static_cast<char*>(
        mmap(nullptr, page, PROT_READ | PROT_WRITE, sharing, open("/dev/zero", O_RDWR), 0));
    status_of(start_child([zeros] { zeros[0] = 1; }));
    SHOW(zeros[0]);
  }
  SHOW(lchown(".", ~0U, ~0U));
}

void use_process_files() {
  const pid_t child = start_child([] { pause(); });
  const auto file = static_cast<int>(syscall(SYS_pidfd_open, child, 0));
  siginfo_t info{};
  SHOW(events_of(file, 0));
  SHOW(syscall(SYS_pidfd_send_signal, STDOUT_FILENO, SIGTERM, nullptr, 0));
  SHOW(syscall(SYS_pidfd_send_signal, file, SIGTERM, nullptr, 0));
  SHOW(events_of(file, -1));
  SHOW(waitid(P_PIDFD, static_cast<id_t>(file), &info, WEXITED));
  SHOW(info.si_pid == child && info.si_status == SIGTERM);
  SHOW(syscall(SYS_pidfd_send_signal, file, 0, nullptr, 0));
  SHOW(syscall(SYS_pidfd_open, child, 0));
}

}  // namespace guest_program
