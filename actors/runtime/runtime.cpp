// SPDX-License-Identifier: Apache-2.0
#include "actors/runtime/runtime.hpp"

#include "actors/runtime/callback_thread.hpp"
#include "actors/runtime/disk_threads.hpp"
#include "actors/runtime/loop_log.hpp"
#include "actors/runtime/reactor.hpp"
#include "actors/runtime/shared_loop.hpp"

#include "net/tcp.hpp"

#include "raft/base/forks.hpp"
#include "raft/base/threads.hpp"

#include <caf/all.hpp>

#include <asio/post.hpp>
#include <asio/steady_timer.hpp>

#include <cstdio>
#include <random>
#include <thread>
#include <utility>
#include <vector>

// Every program on CAF 0.18 or later has this function. In other programs its address is null.
namespace caf::core {
[[gnu::weak]] void init_global_meta_objects();
}  // namespace caf::core

namespace atomix::actors {

struct runtime::parts {
  explicit parts(std::chrono::nanoseconds timeout)
      : sharing(std::make_shared<shared_loop>(timeout)) {}
  parts(const parts&) = delete;
  parts& operator=(const parts&) = delete;
  ~parts() { timer->stop(); }

  const fork_watch forks;
  asio::io_context loop{1};
  std::unique_ptr<net::transport> network;
  std::shared_ptr<raft::file_system> files;
  std::unique_ptr<disk_threads> disk;
  caf::actor_system_config config;
  std::unique_ptr<caf::actor_system> system;
  reactor* scheduler = nullptr;
  actors::world world;
  std::vector<std::shared_ptr<void>> kept;
  std::promise<void> ready;
  std::thread thread;
  // Shared with futures and handles, which may outlive the runtime.
  const std::shared_ptr<shared_loop> sharing;
  const std::shared_ptr<timer_thread> timer = std::make_shared<timer_thread>();
  const std::shared_ptr<callback_thread> callbacks =
      std::make_shared<callback_thread>(sharing, timer);
  const std::shared_ptr<notice_threads> notices = std::make_shared<notice_threads>(timer);
  const std::shared_ptr<loop_log> log = std::make_shared<loop_log>(loop, world.log);

  std::function<void(const std::exception_ptr&)> on_exception;

  void live();
  template <class Loop>
  void run_to_end(Loop run);
};

namespace {

// See `shared_loop`. Raft never waits for a user's callback.
constexpr std::chrono::microseconds client_timeout{2500};
constexpr std::chrono::microseconds replica_timeout{0};

void report_reload(const log_sink& log, const absl::Status& outcome) {
  if (outcome.ok()) {
    log(severity::info, "the TLS files have changed, and are in use now.");
    return;
  }
  const std::string text = std::string(outcome.message()) + ". The old files stay in use.";
  if (!log.discards()) return log(severity::warning, text);
  std::fprintf(stderr, "atomix: %s\n", text.c_str());  // clients have no log
}

}  // namespace

std::uint64_t seed_of_process() {
  std::random_device device;
  return (std::uint64_t{device()} << 32U) | device();
}

runtime::runtime(
    std::shared_ptr<net::tls_credentials> tls,
    std::shared_ptr<raft::file_system> files,
    log_sink log)
    : parts_(std::make_unique<parts>(files ? replica_timeout : client_timeout)) {
  auto& p = *parts_;
  // Asio opens the loop's descriptors for its first timer or socket. On the loop, a failure would
  // end the process.
  const asio::steady_timer first{p.loop};
  p.timer->start();
  net::tcp_options tcp;
  tcp.tls = std::move(tls);
  tcp.on_reload = [log](const absl::Status& outcome) {
    report_reload(log, outcome);
  };
  tcp.at_end_of_turn = [&p](std::function<void()> flush) {
    p.scheduler->at_end_of_turn(std::move(flush));
  };
  p.network = net::make_tcp_transport(p.loop, tcp);
  p.files = std::move(files);
  if (p.files) p.disk = std::make_unique<disk_threads>(p.loop);
  p.world.network = p.network.get();
  p.world.files = p.files.get();
  p.world.disk = p.disk.get();
  p.world.seed = seed_of_process();
  p.world.log = std::move(log);
  p.world.timer = p.notices;
  // CAF's group manager looks at the policy to see that it must not block.
  p.config.set("scheduler.policy", caf::atom("testing"));
  p.config.module_factories.push_back([&p](caf::actor_system& s) -> caf::actor_system::module* {
    return p.scheduler = new reactor(s, p.loop);
  });
  p.thread = start_thread_or_throw([&p] { p.live(); });
  p.ready.get_future().wait();
}

template <class Loop>
void runtime::parts::run_to_end(Loop run) {
  for (;;) {
    try {
      return run();
    } catch (...) {
      if (!on_exception) throw;
      on_exception(std::current_exception());
    }
  }
}

// A thread that made an actor system keeps a reference to its logger, and the system's end waits
// for that. So one thread, ours, makes and ends it, whichever thread starts and stops the runtime.
void runtime::parts::live() {
  allow_blocking(false);
  system = std::make_unique<caf::actor_system>(config);
  system->await_actors_before_shutdown(false);
  if (disk) scheduler->poll_while(disk->urgent_jobs());
  ready.set_value();
  run_to_end([this] { sharing->run(*scheduler); });
  scheduler->turn_lock()->close();
  if (disk) disk->stop();                      // no completion comes after this
  run_to_end([this] { scheduler->drain(); });  // lets exits that were asked for take effect
  scheduler->stop();  // the other actors end while the network still exists
  network.reset();
  kept.clear();
  system.reset();
}

runtime::~runtime() {
  parts_->log->close();
  // The request is posted to the loop, because the scheduler is gone if the loop has already
  // stopped.
  post([&p = *parts_] { p.scheduler->request_stop(); });
  parts_->thread.join();
  parts_->callbacks->finish();
  parts_->notices->finish();
}

void runtime::call(const std::function<void(caf::actor_system&, const world&)>& task) {
  if (is_here()) return task(*parts_->system, parts_->world);
  // The promise is shared, because the waiter may be gone before `set_value` has returned.
  const auto done = std::make_shared<std::promise<void>>();
  asio::post(parts_->loop, [&, done] {
    task(*parts_->system, parts_->world);
    done->set_value();
  });
  if (parts_->callbacks->is_here()) parts_->sharing->before_blocking();
  done->get_future().wait();
}

void runtime::post(std::function<void()> task) {
  asio::post(parts_->loop, std::move(task));
}

bool runtime::is_here() const {
  return parts_->thread.get_id() == std::this_thread::get_id() || parts_->sharing->is_here();
}

bool runtime::is_within() const {
  return !may_block() || is_here() || parts_->callbacks->is_here() || parts_->notices->is_here();
}

void runtime::run_detached(std::function<void()> work) const {
  const auto timer = parts_->timer;  // `work` may end this runtime before the call returns
  timer->run_detached(std::move(work));
}

std::shared_ptr<actor_lock> runtime::turn_lock() const {
  return parts_->scheduler->turn_lock();
}

asio::io_context& runtime::loop() const {
  return parts_->loop;
}

user_queues runtime::queues(callback_strand::executor executor) const {
  const auto notices = std::make_shared<notice_queue>(parts_->notices, parts_->log);
  return {
      executor ? std::make_shared<callback_strand>(std::move(executor), notices)
               : std::make_shared<callback_strand>(parts_->callbacks, notices),
      notices,
      std::bind_front(new_handler_thread, parts_->timer)};
}

void runtime::on_exception(std::function<void(const std::exception_ptr&)> listener) {
  parts_->on_exception = std::move(listener);
}

void runtime::keep(std::shared_ptr<void> thing) {
  parts_->kept.push_back(std::move(thing));
}

absl::Status check_caf_version() {
  if (&caf::core::init_global_meta_objects == nullptr) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "Atomix uses CAF 0.17, and this process has CAF 0.18 or later too, which has the same "
      "symbols. Build Atomix with -DATOMIX_OWN_CAF=ON.");
}

absl::Status status_of_shortage(const std::system_error& error) {
  const bool lacks_threads = error.code() == std::errc::resource_unavailable_try_again;
  return absl::ResourceExhaustedError(
      lacks_threads ? "This process cannot start another thread. Try again, or raise its limit "
                      "(ulimit -u, or that of the container)."
                    : "This process cannot open another descriptor (" + std::string{error.what()}
                          + "). Try again, or raise its limit (ulimit -n).");
}

}  // namespace atomix::actors
