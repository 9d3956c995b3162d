// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/reactor.hpp"

#include "actors/base/caf_logger.hpp"
#include "actors/base/line_printer.hpp"

#include <caf/all.hpp>

#include <asio/executor_work_guard.hpp>
#include <asio/post.hpp>

#include <chrono>
#include <ctime>
#include <utility>

namespace atomix::actors {
namespace {

// An actor gives way after this many messages; a turn goes back to the sockets after this many
// actors, so that neither starves the other.
constexpr std::size_t messages_per_actor = 64;
constexpr int actors_per_turn = 4096;
constexpr std::chrono::milliseconds longest_sleep{1000};
constexpr std::chrono::microseconds longest_poll{100};

}  // namespace

std::chrono::nanoseconds time_since_boot() noexcept {
  timespec t{};
  clock_gettime(CLOCK_BOOTTIME, &t);
  return std::chrono::seconds{t.tv_sec} + std::chrono::nanoseconds{t.tv_nsec};
}

std::chrono::system_clock::time_point time_of_day() {
  return std::chrono::system_clock::now();
}

reactor::reactor(caf::actor_system& system, asio::io_context& loop)
    : caf::scheduler::abstract_coordinator(system),
      loop_(loop),
      unit_(*this),
      thread_(std::this_thread::get_id()) {}

void reactor::start() {
  caf::actor_config config{&unit_};
  utility_actors_[printer_id] = caf::make_actor<line_printer, caf::actor>(
      system().next_actor_id(), system().node(), &system(), config);
}

void reactor::stop() {
  clock_.cancel_all();
  take_foreign();
  while (!runnable_.empty()) {
    auto* what = runnable_.front();
    runnable_.pop_front();
    cleanup_and_release(what);
    take_foreign();
  }
}

void reactor::enqueue(caf::resumable* what) {
  if (is_here()) {
    runnable_.push_back(what);
    return;
  }
  {
    const std::lock_guard lock{mutex_};
    foreign_.push_back(what);
  }
  if (!awake_.exchange(true)) asio::post(loop_, [] {});
}

void reactor::take_foreign() {
  const std::lock_guard lock{mutex_};
  for (caf::resumable* const what : foreign_)
    runnable_.push_back(what);
  foreign_.clear();
}

void reactor::run_actors() {
  take_foreign();
  if (runnable_.empty()) return;
  const std::lock_guard held{*lock_};
  forget_caf_logger();
  for (int i = 0; i < actors_per_turn && !runnable_.empty(); ++i) {
    auto* what = runnable_.front();
    runnable_.pop_front();
    switch (what->resume(&unit_, messages_per_actor)) {
      case caf::resumable::resume_later:
        runnable_.push_back(what);
        break;
      case caf::resumable::done:
      case caf::resumable::awaiting_message:
        caf::intrusive_ptr_release(what);
        break;
      case caf::resumable::shutdown_execution_unit:
        break;
    }
  }
}

// Polls for the end of urgent jobs, and yields the CPU in between. It gives up once sleeping is
// cheaper: a slow disk must not occupy a CPU.
bool reactor::poll_for_jobs() {
  if (jobs_ == nullptr || jobs_->load(std::memory_order_relaxed) == 0) return false;
  const auto until = clock_.now() + longest_poll;
  while (jobs_->load(std::memory_order_relaxed) != 0 && clock_.now() < until) {
    if (loop_.poll() != 0) return true;
    std::this_thread::yield();
  }
  return loop_.poll() != 0;
}

bool reactor::sleep() {
  auto pause = std::chrono::duration_cast<std::chrono::nanoseconds>(longest_sleep);
  if (!clock_.empty()) {
    const auto due = clock_.next_due() - clock_.now();
    pause = std::min(pause, std::chrono::duration_cast<std::chrono::nanoseconds>(due));
  }
  awake_ = false;
  {
    const std::lock_guard lock{mutex_};
    if (!foreign_.empty()) pause = {};
  }
  if (pause.count() > 0) loop_.run_one_for(pause);
  awake_ = true;
  return pause.count() > 0;
}

void reactor::end_turn() {
  while (!deferred_.empty()) {
    const auto task = std::move(deferred_.front());
    deferred_.pop_front();
    task();
  }
}

// Asio's wait returns after one handler, and running the other ready ones takes a second poll. That
// pays under load, because it makes batches. While events come one by one, the second poll is rare.
bool reactor::await_events() {
  constexpr unsigned quiet_after = 16;
  constexpr unsigned look_interval = 8;
  const bool is_idle = runnable_.empty() && deferred_.empty() && !pausing_;
  const bool has_looked = is_idle && (poll_for_jobs() || sleep());
  ++lone_turns_;
  const bool expects_more = lone_turns_ < quiet_after || lone_turns_ % look_interval == 0;
  // Read the sockets before timers fire, or a timer could mistake unread data for silence.
  const bool has_timers = !clock_.empty() && clock_.next_due() <= clock_.now();
  if ((!has_looked || has_timers || expects_more) && loop_.poll() != 0) lone_turns_ = 0;
  return has_timers;
}

reactor::outcome reactor::run() {
  thread_ = std::this_thread::get_id();
  const auto work = asio::make_work_guard(loop_);
  loop_.restart();  // the loop stops if an exception has left it without work
  run_actors();     // calls that were made during a pause
  end_turn();
  while (!stopping_) {
    const bool has_timers = await_events();
    run_actors();
    end_turn();
    if (has_timers) clock_.trigger_expired_timeouts();
    if (std::exchange(pausing_, false)) break;
  }
  thread_ = std::thread::id{};
  forget_caf_logger();  // the end of the actor system waits for every thread that holds it
  return stopping_ ? outcome::stopped : outcome::paused;
}

void reactor::drain() {
  thread_ = std::this_thread::get_id();
  for (int i = 0; i < 1000; ++i) {
    const auto handled = loop_.poll();
    run_actors();
    const bool has_deferred = !deferred_.empty();
    end_turn();
    if (handled == 0 && !has_deferred && runnable_.empty()) return;
  }
}

void reactor::request_pause() {
  if (!is_here()) return asio::post(loop_, [this] { pausing_ = true; });
  pausing_ = true;
}

void reactor::request_stop() {
  // A thread that sees the reactor stopped may destroy it, so nothing is touched afterwards.
  asio::post(loop_, [this] { stopping_ = true; });
}

}  // namespace atomix::actors
