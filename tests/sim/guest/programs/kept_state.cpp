// SPDX-License-Identifier: Apache-2.0
// Keeps counting in each kind of state that a fork of the simulator must copy, and prints it all.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cfenv>
#include <cstdio>
#include <thread>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {
namespace {

constexpr std::size_t page = 4096;

long* map_page(int flags, int file, int advice = MADV_NORMAL) {
  if (file >= 0) ::ftruncate(file, page);
  void* const memory = ::mmap(nullptr, page, PROT_READ | PROT_WRITE, flags, file, 0);
  ::madvise(memory, page, advice);
  return static_cast<long*>(memory);
}

void rest() {
  const timespec pause{0, 50'000'000};
  ::clock_nanosleep(CLOCK_MONOTONIC, 0, &pause, nullptr);
}

// Each thread has its own rounding, which lies in its vector registers.
[[noreturn]] void count_in_thread(int rounding, long* shared) {
  std::fesetround(rounding);
  for (thread_local double sum = 1;; rest()) {
    sum = sum / 3 + static_cast<double>(++*shared);
    ::munmap(map_page(MAP_PRIVATE | MAP_ANONYMOUS, -1), page);  // this call reaches the real kernel
    std::printf("thread %d has %a\n", rounding, sum);
  }
}

}  // namespace

void keep_state() {
  constexpr int own = MAP_PRIVATE | MAP_ANONYMOUS;
  long* const shared = map_page(MAP_SHARED | MAP_ANONYMOUS, -1);
  long* const wiped = map_page(own, -1, MADV_WIPEONFORK);
  long* const unforked = map_page(own, -1, MADV_DONTFORK);
  const int file = ::open("counter", O_RDWR | O_CREAT, 0600);
  const std::array counters{
      shared,
      wiped,
      unforked,
      map_page(MAP_SHARED, file),
      map_page(MAP_SHARED, ::memfd_create("counter", 0))};
  if (::fork() == 0) count_in_thread(FE_TOWARDZERO, shared);
  for (const int rounding : {FE_UPWARD, FE_DOWNWARD})
    std::thread{count_in_thread, rounding, shared}.detach();
  for (std::puts("ready");; rest()) {
    for (long* const each : counters)
      std::printf("%ld ", ++*each);
    long stored = 0;
    ::pread(file, &stored, sizeof stored, 0);
    std::printf("%ld\n", stored);
    if (*wiped % 8 != 0) continue;
    if (::fork() == 0) ::_exit(static_cast<int>(*wiped) + ::msync(unforked, page, MS_ASYNC) + 1);
    int status = 0;
    ::wait(&status);
    std::printf("the child has seen %d\n", WEXITSTATUS(status));
  }
}

}  // namespace guest_program
