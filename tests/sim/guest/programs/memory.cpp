// SPDX-License-Identifier: Apache-2.0
// Mappings, shared memory and threads.
#include <pthread.h>
#include <semaphore.h>
#include <sys/mman.h>
#include <sys/shm.h>

#include <condition_variable>
#include <mutex>
#include <thread>
#include <vector>

#include "tests/sim/guest/programs/show.hpp"

namespace guest_program {
namespace {

template <class Content>
Content* map(int file, int flags, std::size_t size = 4096) {
  return static_cast<Content*>(mmap(nullptr, size, PROT_READ | PROT_WRITE, flags, file, 0));
}

}  // namespace

void use_mappings() {
  const int file = open("f", O_CREAT | O_RDWR, 0600);
  SHOW(write(file, "abcdef", 6));
  char* shared = map<char>(file, MAP_SHARED);
  char* const own = map<char>(file, MAP_PRIVATE);
  shared[0] = 'S';
  own[1] = 'P';
  SHOW(pwrite(file, "W", 1, 2));
  SHOW(status_of(start_child([shared] { shared[3] = 'C'; })));
  std::printf("%s %s\n", shared, own);
  show_content(file);
  shared = static_cast<char*>(mremap(shared, 4096, 8192, MREMAP_MAYMOVE));
  SHOW(ftruncate(file, 8192));
  shared[5000] = shared[4] = 'M';
  SHOW(msync(shared, 8192, MS_SYNC));
  shared[5] = 'U';
  SHOW(munmap(shared, 8192) + munmap(own, 4096) + close(file));
  const int reader = open("f", O_RDONLY);
  show_content(reader);
  SHOW(map<char>(reader, MAP_SHARED) == MAP_FAILED ? -1 : 0);
  const int id = shmget(IPC_PRIVATE, 100, IPC_CREAT | 0600);
  auto* const segment = static_cast<int*>(shmat(id, nullptr, 0));
  SHOW(shmctl(id, IPC_RMID, nullptr) + status_of(start_child([segment] { *segment = 42; })));
  shmid_ds facts{};
  SHOW(shmctl(id, IPC_STAT, &facts) + *segment);
  SHOW(facts.shm_nattch + facts.shm_segsz);
  SHOW(shmdt(segment));
  SHOW(shmctl(id, IPC_STAT, &facts));
}

void use_threads() {
  std::mutex guard;
  std::condition_variable changed;
  int turn = 0;
  std::vector<std::thread> all;
  all.reserve(4);
  for (int i = 3; i >= 0; --i) {
    all.emplace_back([&, i] {
      std::unique_lock lock{guard};
      while (turn != i)
        changed.wait(lock);
      SHOW(turn++ + (gettid() == getpid()));
      changed.notify_all();
    });
  }
  for (std::thread& each : all)
    each.join();
  std::unique_lock lock{guard};
  SHOW(changed.wait_for(lock, std::chrono::milliseconds{5}, [] { return false; }));

  auto* const mutex = map<pthread_mutex_t>(-1, MAP_SHARED | MAP_ANONYMOUS);
  auto* const locked = map<sem_t>(-1, MAP_SHARED | MAP_ANONYMOUS);
  pthread_mutexattr_t kind{};
  pthread_mutexattr_setpshared(&kind, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
  SHOW(pthread_mutex_init(mutex, &kind) + sem_init(locked, 1, 0));
  const pid_t holder = start_child([=] {
    pthread_mutex_lock(mutex);
    sem_post(locked);
  });
  SHOW(sem_wait(locked));
  SHOW(pthread_mutex_lock(mutex) == EOWNERDEAD);
  SHOW(status_of(holder));
}

}  // namespace guest_program
