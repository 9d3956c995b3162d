// SPDX-License-Identifier: Apache-2.0
// What the simulator must notice, prevent, or make repeatable.
#include <immintrin.h>
#include <poll.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <x86intrin.h>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <map>
#include <mutex>
#include <thread>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {
namespace {

[[gnu::noinline]] void spin_for_ever() {
  static volatile bool is_done = false;
  while (!is_done) {
  }
}

// The loop takes a lock and calls a function, as that of Go's sweeper does.
void wait_busily() {
  std::atomic<bool> is_done = false;
  std::mutex guard;
  std::thread other{[&] {
    poll(nullptr, 0, 2);
    const std::lock_guard lock{guard};
    is_done = true;
  }};
  while (!is_done)
    const std::lock_guard lock{guard};
  other.join();
  std::puts("the other thread has run");
}

// Each of the many busy waits ends at once, and a system call follows it.
void wait_busily_and_often() {
  constexpr int ticks = 10'000;
  std::atomic<int> tick = 0;
  std::thread ticker{[&tick] {
    std::mutex guard;
    std::condition_variable timer;
    for (std::unique_lock lock{guard}; tick < ticks; ++tick)
      timer.wait_for(lock, std::chrono::microseconds{50}, [] { return false; });
  }};
  for (int seen = 0; seen < ticks; seen = tick) {
    while (tick == seen) {
    }
    syscall(SYS_getppid);
  }
  ticker.join();
  std::puts("the other thread has run");
}

[[gnu::noinline]] void count_for_ever() {
  static std::atomic<std::uint64_t> count = 0;
  while (true)
    ++count;
}

[[gnu::noinline]] void lock_twice() {
  std::mutex guard;
  guard.lock();
  std::thread{[&guard] { guard.lock(); }}.join();
}

[[gnu::target("rdrnd,rdseed")]] void print_all_randomness() {
  unsigned long long drawn[4] = {};
  _rdrand64_step(&drawn[0]);
  _rdseed64_step(&drawn[1]);
  getrandom(&drawn[2], 8, 0);
  read(open("/dev/urandom", O_RDONLY), &drawn[3], 8);
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  const auto given = *reinterpret_cast<const unsigned long*>(getauxval(AT_RANDOM));
  std::printf("chance %llx %llx %llx %llx %lx\n", drawn[0], drawn[1], drawn[2], drawn[3], given);
  std::printf(
      "avx %d, at %p, %llu ticks\n",
      __builtin_cpu_supports("avx"),
      static_cast<void*>(drawn),
      __rdtsc());
  std::string order;
  const auto race = [&order](char name) {
    for (int i = 0; i < 20; ++i)
      order += getppid() > 0 ? name : '?';
  };
  std::thread other{race, 'a'};
  race('b');
  other.join();
  std::printf("order %s\n", order.c_str());
}

void poll_clock() {
  for (const std::time_t start = std::time(nullptr); std::time(nullptr) < start + 2;) {
  }
  std::puts("two seconds have passed");
}

// Counts its starts in a mapping, and syncs the wrong page.
void count_in_mapping() {
  const int file = open("/data/count", O_RDWR);
  auto* const count = static_cast<char*>(mmap(nullptr, 8192, PROT_WRITE, MAP_SHARED, file, 0));
  std::printf("start %c\n", ++*count);
  msync(count + 4096, 4096, MS_SYNC);
  pause();
}

}  // namespace

bool misbehave(const std::string& name) {
  const std::map<std::string, void (*)()> all{
      {"spin", spin_for_ever},
      {"busy-wait", wait_busily},
      {"busy-waits", wait_busily_and_often},
      {"count", count_for_ever},
      {"deadlock", lock_twice},
      {"abort", std::abort},
      {"chance", print_all_randomness},
      {"poll-clock", poll_clock},
      {"count-in-mapping", count_in_mapping},
      {"recent-features", ask_for_recent_features},
      {"aio-direct", [] { count_asynchronously(O_DIRECT, RWF_DSYNC); }},
      {"aio-buffered", [] { count_asynchronously(O_DSYNC, 0); }},
      {"aio-unsynced", [] { count_asynchronously(O_DIRECT, 0); }},
      {"io-uring", [] { SHOW(syscall(SYS_io_uring_setup, 1, 0)); }}};
  if (all.contains(name)) all.at(name)();
  return all.contains(name);
}

}  // namespace guest_program
