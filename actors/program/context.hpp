// SPDX-License-Identifier: Apache-2.0
/// \file The environment of a user's program. `atomix::run` runs a program for real, and
/// `testing::experiment::nodes` runs the same function in the simulator.
#pragma once

#include "actors/history/observed.hpp"
#include "actors/program/callback_handle.hpp"
#include "actors/program/channel.hpp"
#include "actors/program/datagram.hpp"
#include "actors/program/node_address.hpp"
#include "actors/program/task.hpp"

#include "resources/handle/invoker.hpp"

#include "raft/base/prng.hpp"
#include "raft/storage/file_system.hpp"

#include <algorithm>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace caf {
class actor_system;
}  // namespace caf

namespace atomix {

/// The clock, network, files and session of one process. Tasks, callbacks and actors of the program
/// all run on one thread, which also keeps the session alive: they need no locks, and must not
/// block. Use the context on that thread only.
class context {
 public:
  context() = default;
  context(const context&) = delete;
  context& operator=(const context&) = delete;
  virtual ~context() = default;

  /// The name of this process; the same after a restart.
  [[nodiscard]] virtual const std::string& name() const = 0;
  /// This node. Its role and address are empty if `run_options::hosts` does not list it.
  [[nodiscard]] virtual node_address self() const = 0;
  /// The nodes of that role, in the same order on every node.
  [[nodiscard]] virtual std::vector<node_address> hosts(std::string_view role) = 0;

  /// Returns a handle, as `client::get` does. After an outage the handle continues in the next
  /// session.
  template <class Handle>
  [[nodiscard]] Handle get(const std::string& resource) const {
    return Handle{session(), resource};
  }
  /// The session, to pass to the constructor of a handle.
  [[nodiscard]] virtual std::shared_ptr<invoker> session() const = 0;

  /// The time since the start of this process, by its own monotonic clock.
  [[nodiscard]] virtual std::chrono::nanoseconds now() const = 0;
  /// Returns a future that is ready after `duration`. It fails with cancelled if a stop is
  /// requested first.
  [[nodiscard]] future<void> after(std::chrono::nanoseconds duration);
  /// Suspends the calling task until `after(duration)` is ready.
  task<> sleep(std::chrono::nanoseconds duration);
  /// Returns `call`, and cancels it after `timeout` or when a stop is requested: see
  /// `future::cancel`.
  template <class T>
  [[nodiscard]] future<T> within(std::chrono::nanoseconds timeout, future<T> call) {
    const std::function<void()> forget = at_timeout(timeout, [call] {
      if (!call.is_ready()) call.cancel();
    });
    resources::when_readable(call, forget);
    return call;
  }
  /// `after` for coarser units than nanoseconds. The unit's maximum duration means forever.
  template <std::integral Count, class Unit>
    requires(Unit::den < std::nano::den && std::nano::den % Unit::den == 0)
  [[nodiscard]] future<void> after(std::chrono::duration<Count, Unit> duration) {
    return after(saturated(duration));
  }
  /// `sleep` for a coarser unit.
  template <std::integral Count, class Unit>
    requires(Unit::den < std::nano::den && std::nano::den % Unit::den == 0)
  task<> sleep(std::chrono::duration<Count, Unit> duration) {
    return this->sleep(saturated(duration));
  }
  /// `within` for a coarser unit.
  template <class T, std::integral Count, class Unit>
    requires(Unit::den < std::nano::den && std::nano::den % Unit::den == 0)
  [[nodiscard]] future<T> within(std::chrono::duration<Count, Unit> timeout, future<T> call) {
    return within(saturated(timeout), std::move(call));
  }

  /// Runs `work` concurrently with the caller, until it or the program ends. The future is ready
  /// when `work` ends. An uncaught exception in `work` ends the program.
  virtual future<void> spawn(task<> work) = 0;
  /// `spawn` for a lambda, whose captures then live as long as its task.
  future<void> spawn(std::function<task<>()> work);
  /// `spawn` for a task with a result. Cancelling the future cancels what the task waits for, and
  /// destroys the task.
  template <class T>
  future_of_task<T> spawn(task<T> work) {
    return run_revocably(std::move(work));
  }
  /// Runs `work` for at most `timeout`, or until a stop is requested. Then the future that `work`
  /// awaits is cancelled, `work` is destroyed, and the result fails with cancelled. Nothing is
  /// rolled back.
  template <class T, std::integral Count, class Unit>
  [[nodiscard]] future_of_task<T> within(std::chrono::duration<Count, Unit> timeout, task<T> work) {
    return within(saturated(timeout), run_revocably(std::move(work)));
  }

  /// Like `within`, but runs `work` until `stop` is requested: for the function of a `leadership`
  /// or of `shards`. Requires: `stop` is requested on the program's thread, as these two do.
  template <class T>
  [[nodiscard]] future_of_task<T> until(const std::stop_token& stop, task<T> work) {
    using call = future_of_task<T>;
    call running = run_revocably(std::move(work));
    const auto hook = std::make_shared<std::stop_callback<std::function<void()>>>(
        stop, [running] { call{running}.cancel(); });  // a copy: cancelling destroys the hook
    running.then([hook](const auto&) {});
    return running;
  }

  /// Calls `act` once after `delay`, even if a stop is requested. An uncaught exception in this
  /// callback, or in any of those below, ends the program.
  template <std::integral Count, class Unit>
  callback_handle call_after(std::chrono::duration<Count, Unit> delay, std::function<void()> act) {
    return callback_handle{at_time(saturated(delay), std::move(act))};
  }
  /// Calls `act` again and again, each time `period` after the end of the last call.
  template <std::integral Count, class Unit>
  callback_handle call_every(std::chrono::duration<Count, Unit> period, std::function<void()> act) {
    return repeat(saturated(period), std::move(act));
  }
  /// Passes each message of `from` to `act`, and last the error that broke the channel. The
  /// callback keeps the channel open.
  callback_handle on_message(
      std::shared_ptr<channel> from, std::function<void(absl::StatusOr<std::string>)> act);
  /// Passes each incoming channel to `act`. The callback keeps the listener open.
  callback_handle on_accept(
      std::shared_ptr<channel_listener> at, std::function<void(std::shared_ptr<channel>)> act);
  /// Passes each datagram to `act`. The callback keeps the socket open.
  callback_handle on_datagram(
      std::shared_ptr<datagram_socket> at, std::function<void(datagram)> act);

  /// A random generator, seeded by the simulator or by the operating system. Not for secrets.
  [[nodiscard]] virtual prng& random() = 0;

  /// Ready when the program should return: after SIGINT, SIGTERM or `request_stop`.
  [[nodiscard]] virtual future<void> stop_requested() = 0;
  /// Whether a stop was requested. Long loops should check it and return.
  [[nodiscard]] virtual bool stopping() const = 0;
  /// Asks the program to return, as SIGTERM does. Pending waits of `after` and `within` are
  /// cancelled.
  virtual void request_stop() = 0;

  /// Writes one line to the log. Tests can check it: see `testing::experiment::log_invariant`.
  virtual void log(std::string_view line) = 0;
  /// Unless `holds`, the program ends with an error at its next wait, and a test fails. `claim` is
  /// a short text that does not vary; `detail` says what was seen.
  virtual void require(bool holds, std::string_view claim, std::string_view detail = {}) = 0;
  /// A test fails unless `holds` is true in at least one of its runs. Does nothing in production.
  virtual void sometimes(bool holds, std::string_view claim) = 0;
  /// False in production. In some simulated runs it is true now and then, while faults last. Use it
  /// to take a path that is legal but rare.
  [[nodiscard]] virtual bool rarely(std::string_view name) = 0;
  /// Gives this node a tag, such as "primary", or takes it away. Faults aim at tags, and reports
  /// show them. Tags end with the process.
  virtual void tag(std::string_view name, bool is_set = true) = 0;
  /// Records the start of a call for the model of `object`, in the model's terms, such as "write",
  /// 7. See `testing::experiment::linearizable` and `run_options::history`.
  [[nodiscard]] virtual observed call(
      std::string_view object, const std::string& f, const checker::value& argument = {}) = 0;

  /// The directory for the files of this process. It is created on first use.
  [[nodiscard]] virtual const std::string& directory() const = 0;
  /// Runs `work` on a helper thread, after all earlier work. `work` may block, and must not touch
  /// what the program uses meanwhile.
  /// Errors: those of `work`; failed_precondition – no directory.
  [[nodiscard]] virtual future<void> with_files(
      std::function<absl::Status(raft::file_system&)> work) = 0;
  /// File calls that block the program's thread. Paths begin with `directory`. In the simulator
  /// they take virtual time, and the power can fail at each of them.
  [[nodiscard]] virtual raft::file_system& files() = 0;
  /// The whole file of that name in `directory`. Errors: not_found; those of the disk.
  [[nodiscard]] future<std::string> read_file(const std::string& file);
  /// Replaces the file, by way of "FILE.new". After a crash it has the old content or the new one;
  /// after ok, the new one. Errors: those of the disk.
  [[nodiscard]] future<void> write_file(const std::string& file, std::string content);

  /// Listens at "host:port"; port 0 picks a free one.
  /// Errors: invalid_argument – no address of this machine; already_exists – the port is in use.
  [[nodiscard]] virtual absl::StatusOr<std::shared_ptr<channel_listener>> listen(
      std::string_view address) = 0;
  /// Opens a channel to "host:port".
  /// Errors: invalid_argument – a malformed address; unavailable, deadline_exceeded – no
  ///         connection.
  [[nodiscard]] virtual future<std::shared_ptr<channel>> connect(std::string_view address) = 0;
  /// Opens a socket for datagrams at "host:port". Errors: as `listen`.
  [[nodiscard]] virtual absl::StatusOr<std::shared_ptr<datagram_socket>> open_datagrams(
      std::string_view address) = 0;

#ifdef ATOMIX_OWN_CAF
 private:  // this build of Atomix has a copy of CAF that programs cannot use
#endif
           /// For the program's own actors, which must be neither blocking nor detached. In the
           /// simulator
  /// the seed schedules them, and their clock is virtual. `caf::aout` writes to the log. An
  /// exception that leaves an actor ends the program.
  [[nodiscard]] virtual caf::actor_system& actor_system() = 0;

 private:
  template <class Duration>
  [[nodiscard]] static std::chrono::nanoseconds saturated(Duration time) {
    using wide = std::chrono::duration<std::int64_t, typename Duration::period>;
    constexpr auto longest = std::chrono::duration_cast<wide>(std::chrono::years{100});
    if (std::cmp_greater(time.count(), longest.count())) return longest;
    return std::max<wide>(time, wide::zero());
  }
  /// Calls `act` when `after(duration)` would be ready. Returns a function that cancels the timer.
  virtual std::function<void()> at_timeout(
      std::chrono::nanoseconds duration, std::function<void()> act) = 0;
  /// Calls `act` after `duration`. Unlike with `at_timeout`, a stop request does not end the wait.
  virtual std::function<void()> at_time(
      std::chrono::nanoseconds duration, std::function<void()> act) = 0;
  /// Starts `work`, like `spawn`. Returns a function that cancels and destroys the task.
  virtual std::function<void()> spawn_revocable(task<> work) = 0;
  callback_handle repeat(std::chrono::nanoseconds period, std::function<void()> act);
  template <class Source, class T>
  callback_handle pass_arrivals(
      std::shared_ptr<Source> source,
      future<T> (Source::*next)(),
      std::function<void(absl::StatusOr<T>)> act);

  template <class T>
  future_of_task<T> run_revocably(task<T> work) {
    const promise<typename coroutines::future_value<T>::type> done;
    const auto revoke = spawn_revocable(coroutines::deliver(std::move(work), done));
    done.get_future().then([revoke](const auto&) { revoke(); });
    return done.get_future();
  }
};

/// The main function of a process. An error asks for a restart, as a non-zero exit code does.
using program_function = std::function<task<absl::Status>(context&)>;

}  // namespace atomix
