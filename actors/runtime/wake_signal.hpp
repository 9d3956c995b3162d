// SPDX-License-Identifier: Apache-2.0
/// \file How a helper thread waits for work.
#pragma once

#include <semaphore.h>

namespace atomix::actors {

/// A `post` from any thread ends the current or the next `wait`. A `wait` may also return
/// spuriously.
class wake_signal {
 public:
  wake_signal() = default;
  wake_signal(const wake_signal&) = delete;
  wake_signal& operator=(const wake_signal&) = delete;
  virtual ~wake_signal() = default;

  virtual void post() = 0;
  virtual void wait() = 0;
};

/// Each `post` ends exactly one `wait`, with one system call on each side. A condition variable
/// needs a third for its mutex, and the standard semaphore spins and yields before it sleeps.
class semaphore_signal final : public wake_signal {
 public:
  semaphore_signal() { sem_init(&count_, 0, 0); }
  ~semaphore_signal() override { sem_destroy(&count_); }

  void post() override { sem_post(&count_); }
  void wait() override {
    while (sem_wait(&count_) != 0) {  // interrupted by a signal handler
    }
  }
  /// Whether `wait` would return at once.
  [[nodiscard]] bool is_posted() {
    int count = 0;
    sem_getvalue(&count_, &count);
    return count > 0;
  }

 private:
  sem_t count_{};
};

}  // namespace atomix::actors
