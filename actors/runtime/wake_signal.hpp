// SPDX-License-Identifier: Apache-2.0
/// \file Wakes a helper thread with one system call on each side. A condition variable needs a
/// third for its mutex, and the standard semaphore spins and yields before it sleeps.
#pragma once

#include <semaphore.h>

namespace atomix::actors {

/// Each `post` ends one `wait`, now or later. Thread-safe.
class wake_signal {
 public:
  wake_signal() { sem_init(&count_, 0, 0); }
  wake_signal(const wake_signal&) = delete;
  wake_signal& operator=(const wake_signal&) = delete;
  ~wake_signal() { sem_destroy(&count_); }

  void post() { sem_post(&count_); }
  void wait() {
    while (sem_wait(&count_) != 0) {  // a signal handler has run
    }
  }

 private:
  sem_t count_{};
};

}  // namespace atomix::actors
