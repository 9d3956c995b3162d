// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/shared_loop.hpp"

#include "actors/runtime/reactor.hpp"

namespace atomix::actors {

void shared_loop::run(reactor& loop) {
  {
    const std::lock_guard lock{mutex_};
    loop_ = &loop;
  }
  while (loop.run() == reactor::outcome::paused)
    hand_over();
  const std::lock_guard lock{mutex_};
  loop_ = nullptr;
  news_.post();  // for callbacks of the last turn
}

void shared_loop::hand_over() {
  std::unique_lock lock{mutex_};
  if (!try_release()) {
    lock.unlock();  // the woken thread may preempt this one
    return news_.post();
  }
  news_.post();  // under the lock, so that `take_loop` sees it
  lock.unlock();
  stand_by();
}

void shared_loop::stand_by() {
  while (true) {
    watchdog_.wait();
    const std::lock_guard lock{mutex_};
    if (runner_ == runner::callback_thread) continue;
    if (runner_ == runner::nobody && !watchdog_.is_due()) continue;  // postponed meanwhile
    if (runner_ == runner::nobody) policy_.note_stall();
    runner_ = runner::own_thread;
    return;
  }
}

bool shared_loop::is_here() const {
  const std::lock_guard lock{mutex_};
  return loop_ != nullptr && loop_->is_here();
}

void shared_loop::post() {
  const std::lock_guard lock{mutex_};
  if (loop_ != nullptr && (loop_->is_here() || runner_ == runner::callback_thread))
    return loop_->request_pause();
  news_.post();
}

void shared_loop::wait() {
  listen_to_blocking(this);
  if (reactor* const loop = take_loop()) {
    const without_blocking inside_loop;
    const bool has_stopped = loop->run() == reactor::outcome::stopped;
    const std::lock_guard lock{mutex_};
    if (has_stopped || !try_release()) give_back();
  } else {
    news_.wait();
  }
  busy_since_ = clock::now();
}

reactor* shared_loop::take_loop() {
  const auto now = clock::now();
  const std::lock_guard lock{mutex_};
  policy_.note_batch(busy_since_ - idle_since_, now - busy_since_);
  idle_since_ = now;
  if (runner_ != runner::nobody || news_.is_posted()) return nullptr;
  runner_ = runner::callback_thread;
  return loop_;
}

void shared_loop::before_blocking() {
  const std::lock_guard lock{mutex_};
  if (runner_ != runner::nobody) return;
  policy_.note_stall();
  give_back();
}

bool shared_loop::try_release() {
  if (timeout_.count() == 0 || !policy_.should_share() || !watchdog_.open()) return false;
  runner_ = runner::nobody;
  watchdog_.postpone(timeout_);
  return true;
}

void shared_loop::give_back() {
  runner_ = runner::own_thread;
  watchdog_.expire_now();
}

}  // namespace atomix::actors
