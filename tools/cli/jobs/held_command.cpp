// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/jobs/held_command.hpp"

#include <absl/status/status.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <utility>

#include "tools/cli/failure.hpp"
#include "tools/cli/jobs/command_work.hpp"
#include "tools/cli/jobs/job_front.hpp"
#include "tools/cli/os/child_process.hpp"

namespace atomix::tools {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// The exit codes that shells and `timeout` use.
constexpr int exit_not_executable = 126;
constexpr int exit_not_found = 127;

// The work while it runs: who may end it, and when.
//
//   running --suspended for 0.35 timeouts--> SIGTERM --0.5 timeouts--> SIGKILL
//     '--------------------------- lock lost ---------------------------^
//
// A refusal of this client counts as a suspension, but SIGTERM comes at once.
class guarded_work {
 public:
  guarded_work(
      const keeper_parts& parts, const held_for_command& held, milliseconds session_timeout)
      : command_(parts.command),
        held_(held),
        work_(::getpid(), parts.job_session, parts.command.pid()),
        session_timeout_(session_timeout) {}

  void look_at(const lock_loss& loss, const client& c) {
    const bool is_lost = loss.is_lost();  // read first, because a refusal is known before the loss
    if (const absl::Status refusal = c.last_refusal(); !refusal.ok()) {
      on_refusal(refusal, is_lost);
    } else if (is_lost) {
      if (killed_) return;
      work_.signal(SIGKILL);  // finding the cause takes a moment
      lose(
          SIGKILL,
          loss.was_deleted() ? "The lock is lost, as it was deleted: the command is killed."
                             : "The session is over and the lock lost: the command is killed.");
    } else if (!loss.is_suspended()) {
      suspended_ = false;
    } else if (!std::exchange(suspended_, true)) {
      suspended_since_ = steady_clock::now();
    }
  }

  // Sends the signals that are due, and returns how long until it must be called again.
  std::optional<milliseconds> keep_time() {
    constexpr milliseconds soon{500};
    // A process that was started during the last SIGKILL has missed it.
    if (killed_) work_.signal(SIGKILL);
    if (killed_ || (exit_code_ && !suspended_)) return soon;
    if (!suspended_) return std::nullopt;
    const auto silent =
        std::chrono::duration_cast<milliseconds>(steady_clock::now() - suspended_since_);
    const milliseconds term_at = session_timeout_ * 35 / 100;
    const milliseconds kill_at = session_timeout_ / 2;
    if (silent >= kill_at) {
      lose(SIGKILL, "The command did not end in time: it is killed before the lock can be lost.");
      return std::nullopt;
    }
    if (silent < term_at) return term_at - silent;
    if (!lost_)
      lose(SIGTERM, "The cluster is out of reach and the lock may be lost: the command must end.");
    return kill_at - silent;
  }

  // Returns the command's exit code once it and everything that it started have ended.
  std::optional<int> ended() {
    int status = 0;
    pid_t child = 0;
    while ((child = ::waitpid(-1, &status, WNOHANG)) > 0) {
      if (child != command_.pid()) continue;
      exit_code_ = exit_code_of(status);
      ended_at_ = steady_clock::now();
    }
    if (!exit_code_) return std::nullopt;
    const bool has_children = child == 0;
    if (has_children && work_.is_running()) {
      explain_wait();
      return std::nullopt;
    }
    return lost_ ? static_cast<int>(exit_lock_lost) : *exit_code_;
  }

  [[nodiscard]] bool is_stopped() const { return work_.is_stopped(); }

  void give_up(const char* sentence) { lose(SIGKILL, sentence); }

  void pass_on(int signal) const { work_.signal(signal); }

 private:
  void lose(int signal, const char* sentence) {
    if (killed_) return;
    say(sentence);
    lost_ = true;
    killed_ = signal == SIGKILL;
    work_.signal(signal);
  }

  void on_refusal(const absl::Status& refusal, bool is_lost) {
    if (!std::exchange(is_refused_, true) && !held_.ends_command()) {
      say(absl::Substitute(
          "The cluster refuses this client: $0; the command goes on, but not as a member.",
          refusal.message()));
    }
    if (!is_lost) return;
    if (!std::exchange(suspended_, true)) suspended_since_ = steady_clock::now();
    if (!lost_)
      lose(SIGTERM, "This client is refused and will lose the lock: the command must end.");
  }

  void explain_wait() {
    constexpr std::chrono::seconds soon{1};
    if (explained_ || lost_ || steady_clock::now() - ended_at_ < soon) return;
    explained_ = true;
    say(absl::Substitute(
        "The command has ended, but not what it started: $0 until that ends.",
        std::string(held_.as_said())));
  }

  const waiting_command& command_;
  const held_for_command& held_;
  command_work work_;
  milliseconds session_timeout_;
  bool suspended_ = false;
  steady_clock::time_point suspended_since_;  // valid while `suspended_`
  bool lost_ = false;
  bool killed_ = false;
  bool is_refused_ = false;
  std::optional<int> exit_code_;
  steady_clock::time_point ended_at_;  // valid if there is an exit code
  bool explained_ = false;
};

// Kills the work if the front process is gone or silent, or if this process was stopped and may
// have missed that the lock was lost.
class front_watch {
 public:
  explicit front_watch(watchdog_link& front) : front_(front) {}

  void keep(guarded_work& work) {
    const auto now = steady_clock::now();
    const bool was_stopped = now - std::exchange(last_, now) > front_.beat_interval() * 10;
    front_.beat();
    const bool is_silent = front_.is_silent();
    // If the whole job is stopped, that is harmless: its processes continue together.
    if (is_silent && !was_stopped && work.is_stopped()) return front_.forgive();
    if (front_.is_gone())
      return work.give_up("The process that the shell sees was killed: so is the command.");
    if (is_silent || was_stopped)
      work.give_up("This process was stopped for too long: the command is killed.");
  }

 private:
  watchdog_link& front_;
  steady_clock::time_point last_ = steady_clock::now();
};

int guard(
    const client& c,
    const keeper_parts& parts,
    const held_for_command& held,
    milliseconds session_timeout) {
  const lock_loss& loss = held.loss();
  const stop_signals children{std::vector<int>{SIGCHLD}};
  guarded_work work{parts, held, session_timeout};
  front_watch watch{parts.front};
  while (true) {
    while (const auto signal = parts.front.take())
      work.pass_on(*signal);
    watch.keep(work);
    work.look_at(loss, c);
    const std::optional<milliseconds> timeout = work.keep_time();
    if (const auto code = work.ended()) return *code;
    wait_for_any(
        {children.fd(), parts.front.fd(), loss.news().fd()},
        std::min(timeout.value_or(parts.front.beat_interval()), parts.front.beat_interval()));
    loss.news().clear();
    while (children.take()) {
    }
  }
}

int fail_to_start(const std::string& program, int error) {
  const bool lacks_interpreter =
      error == ENOENT && absl::StrContains(program, '/') && ::access(program.c_str(), F_OK) == 0;
  const std::string what = absl::StrCat(
      "Cannot start '", program, lacks_interpreter ? "', as its interpreter is missing" : "'");
  fail(absl::ErrnoToStatus(error, what));
  return error == ENOENT ? exit_not_found : exit_not_executable;
}

int hold_while_running(
    const call_arguments& a,
    const std::string& program,
    const holder_of& hold,
    const keeper_parts& parts) {
  const signal_source signals{
      [&] { return parts.front.fd(); },
      [&]() -> std::optional<int> {
        const auto signal = parts.front.take();
        return parts.front.is_gone() ? SIGKILL : signal;
      }};
  // Nothing is held yet, and the command has not begun.
  const auto leave = [](int signal) {
    ::_exit(128 + signal);
  };
  return with_client(a, signals, leave, [&](const client& c) {
    const auto held = hold(c);
    if (const auto code = held->acquire(signals)) return *code;
    const auto [name, value] = held->variable();
    parts.command.begin(name, value);
    int code = guard(c, parts, *held, a.session_timeout);
    parts.front.tell(work_has_ended);
    if (const int error = parts.command.start_error()) code = fail_to_start(program, error);
    held->release(milliseconds{held->loss().is_suspended() ? 1000 : 3000});
    return code;
  });
}

}  // namespace

int run_while_held(
    const call_arguments& a, const std::vector<std::string>& command, const holder_of& hold) {
  const auto keep = [&](const keeper_parts& parts) {
    return hold_while_running(a, command.at(0), hold, parts);
  };
  return run_with_keeper(command, a.session_timeout / 2, keep, a.failed);
}

}  // namespace atomix::tools
