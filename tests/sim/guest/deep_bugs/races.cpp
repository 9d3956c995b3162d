// SPDX-License-Identifier: Apache-2.0
// Races whose windows have no system call.
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <new>
#include <thread>
#include <vector>

#include "tests/sim/guest/deep_bugs/twin.hpp"

namespace deep_bugs {
namespace {

// Repeats each step for ever, in a thread of its own.
void repeat_in_threads(const std::vector<std::function<void()>>& steps) {
  std::vector<std::jthread> threads;
  threads.reserve(steps.size());
  for (const std::function<void()>& step : steps) {
    threads.emplace_back([&step] {
      for (;; idle(100))
        step();
    });
  }
  say("ready");
}

}  // namespace

// The bug releases the lock between the check and the withdrawal.
void overdraw(bool has_bug) {
  std::mutex guard;
  int balance = 0;
  const auto deposit = [&] {
    const std::scoped_lock lock{guard};
    ++balance;
  };
  const auto withdraw = [&] {
    std::unique_lock lock{guard};
    if (balance == 0) return;
    if (has_bug) {
      lock.unlock();
      lock.lock();
    }
    expect(--balance >= 0, "the account is overdrawn");
  };
  repeat_in_threads({deposit, withdraw, withdraw});
}

// The bug reads the count again, instead of using the result of its decrement.
void release_twice(bool has_bug) {
  struct object {
    std::atomic<int> owners = 2;
    std::atomic<int> releases = 0;
  };
  std::vector<object> objects(10'000);
  const auto drop_next = [&, next = std::size_t{0}]() mutable {
    object& dropped = objects.at(next++);
    const bool was_last = dropped.owners.fetch_sub(1) == 1;
    if (has_bug ? dropped.owners.load() == 0 : was_last)
      expect(++dropped.releases == 1, "an object is released twice");
  };
  repeat_in_threads({drop_next, drop_next});
}

// A sequence lock. The bug only checks that no write is in progress, before and after the read.
void read_torn_pair(bool has_bug) {
  std::atomic<unsigned> sequence = 0;
  std::atomic<unsigned> left = 0;
  std::atomic<unsigned> right = 0;
  const auto write = [&] {
    const unsigned value = ++sequence;
    left = value;
    right = value;
    ++sequence;
  };
  const auto read = [&] {
    const unsigned before = sequence;
    const unsigned first = left;
    const unsigned second = right;
    const unsigned after = sequence;
    if (before % 2 == 0 && (has_bug ? after % 2 == 0 : after == before))
      expect(first == second, "a read is torn");
  };
  repeat_in_threads({write, read});
}

// The bug does not look at the queue again once it has the lock.
void lose_wakeup(bool has_bug) {
  std::mutex guard;
  std::condition_variable wakeup;
  std::atomic<int> queued = 0;
  bool is_asleep = false;
  const auto produce = [&] {
    const std::scoped_lock lock{guard};
    expect(!is_asleep || queued == 0, "the consumer sleeps although it has work");
    ++queued;
    is_asleep = false;
    wakeup.notify_one();
  };
  const auto consume = [&] {
    if (queued.exchange(0) != 0) return;
    std::unique_lock lock{guard};
    is_asleep = has_bug || queued == 0;
    wakeup.wait(lock, [&] { return !is_asleep; });
  };
  repeat_in_threads({produce, consume});
}

// A lock-free stack of free slots. The bug has no counter beside the top, so it misses that others
// have taken two slots and returned the first.
void reuse_stack_top(bool has_bug) {
  constexpr std::uint64_t slots = 8;
  constexpr std::uint64_t slot_bits = 0xff;
  std::array<std::atomic<std::uint64_t>, slots> below{};
  std::array<std::atomic<bool>, slots> is_used{};
  for (std::uint64_t slot = 0; slot + 1 < slots; ++slot)
    below.at(slot) = slot + 1;
  std::atomic<std::uint64_t> top = 0;
  const auto with_slot = [has_bug](std::uint64_t old_top, std::uint64_t slot) {
    return has_bug ? slot : (old_top | slot_bits) + 1 + slot;
  };
  const auto take = [&] {
    std::uint64_t seen = top;
    while (!top.compare_exchange_strong(seen, with_slot(seen, below.at(seen & slot_bits)))) {
    }
    expect(!is_used.at(seen & slot_bits).exchange(true), "a slot is taken twice");
    return seen & slot_bits;
  };
  const auto give_back = [&](std::uint64_t slot) {
    is_used.at(slot) = false;
    std::uint64_t seen = top;
    for (bool is_done = false; !is_done;
         is_done = top.compare_exchange_strong(seen, with_slot(seen, slot)))
      below.at(slot) = seen & slot_bits;
  };
  const auto work = [&] {
    const std::uint64_t slot = take();
    idle(100);
    give_back(slot);
  };
  repeat_in_threads({work, work, work});
}

// Two processes share a log. The bug publishes its length before the entry.
void publish_early(bool has_bug) {
  struct shared_log {
    std::atomic<std::size_t> length;
    std::array<std::atomic<bool>, 10'000> is_written;
  };
  void* const memory = ::mmap(
      nullptr, sizeof(shared_log), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  shared_log& log = *new (memory) shared_log{};
  const bool writes = ::fork() != 0;
  for (say("ready");; idle(100)) {
    const std::size_t length = log.length;
    if (!writes) {
      expect(length == 0 || log.is_written.at(length - 1), "an entry is read before it is written");
      continue;
    }
    if (has_bug) log.length = length + 1;
    log.is_written.at(length) = true;
    log.length = length + 1;
  }
}

}  // namespace deep_bugs
