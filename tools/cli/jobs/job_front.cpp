// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/jobs/job_front.hpp"

#include "command_line/inherited_signals.hpp"
#include "command_line/output.hpp"
#include "command_line/stop_signals.hpp"

#include "raft/base/check.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <optional>
#include <utility>

#include "tools/cli/jobs/command_work.hpp"
#include "tools/cli/os/child_process.hpp"

namespace atomix::tools {
namespace {

bool stops_a_job(int signal) {
  return signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU;
}

// A signal that was ignored when this program started stays ignored.
std::vector<int> signals_to_take() {
  std::vector<int> all{SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGTSTP, SIGTTIN, SIGTTOU};
  std::erase_if(all, was_ignored_at_start);
  all.push_back(SIGCHLD);
  return all;
}

// If standard files are closed, the next files that are opened would get their numbers and receive
// the output. So fill them with /dev/null; the command still finds them closed.
void occupy_standard_files_for_job() {
  int file = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  while (file >= 0 && file <= STDERR_FILENO)
    file = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  if (file >= 0) ::close(file);
}

class front_process {
 public:
  front_process(
      const stop_signals& signals, std::vector<pid_t> earlier, pid_t keeper, watchdog_link& line)
      : signals_(signals), earlier_(std::move(earlier)), keeper_pid_(keeper), keeper_(line) {}

  int run(int failed) {
    while (true) {
      while (const auto signal = signals_.take_arrival())
        handle(*signal);
      hear_keeper();
      int status = 0;
      if (::waitpid(keeper_pid_, &status, WNOHANG) == keeper_pid_) return finish(status, failed);
      std::optional<std::chrono::milliseconds> timeout;
      if (command_ != 0) {
        keeper_.beat();
        if (keeper_.is_silent()) ::kill(keeper_pid_, SIGKILL);
        timeout = keeper_.beat_interval();
      }
      wait_for_any({signals_.fd(), keeper_.fd()}, timeout);
    }
  }

 private:
  void handle(stop_signals::arrival signal) {
    if (signal.number == SIGCHLD) return;
    if (stops_a_job(signal.number)) return stop_with_job(signal.number);
    const bool is_for_group =
        signal.is_from_kernel && (signal.number == SIGINT || signal.number == SIGQUIT);
    if (is_for_group && signal.number == SIGINT) is_interrupted_ = true;
    // The command has got this signal too, and may treat a second one differently.
    if (is_for_group && command_ != 0) return;
    keeper_.tell(signal.number);
  }

  // Stops this process by the signal's default action. Returns when the job continues.
  void stop_with_job(int signal) {
    keeper_.announce_stop();
    ::raise(signal);
    unblock_signal(signal);
    block_signal(signal);
    keeper_.beat();
  }

  void hear_keeper() {
    while (const auto word = keeper_.take())
      command_ = *word == work_has_ended ? 0 : *word;
  }

  int finish(int status, int failed) {
    if (!WIFEXITED(status)) return end_without_keeper(failed);
    const int code = exit_code_of(status);
    if (is_interrupted_ && code == 128 + SIGINT) {
      ::signal(SIGINT, SIG_DFL);
      ::raise(SIGINT);
      unblock_signal(SIGINT);
    }
    return code;
  }

  int end_without_keeper(int failed) {
    hear_keeper();
    if (command_ == 0) {
      say("The process that asks for the lock was killed.");
      return failed;
    }
    say("The process that keeps the lock was killed or stopped: the command is killed.");
    const command_work work{::getpid(), ::getsid(0), command_, earlier_};
    while (work.is_running()) {
      work.signal(SIGKILL);
      wait_for_any({signals_.fd()}, keeper_.beat_interval());
      while (signals_.take()) {
      }
    }
    return exit_lock_lost;
  }

  const stop_signals& signals_;
  std::vector<pid_t> earlier_;
  pid_t keeper_pid_;
  watchdog_link& keeper_;
  pid_t command_ = 0;  // set while the command or a descendant runs
  bool is_interrupted_ = false;
};

int be_keeper(
    const std::vector<std::string>& words,
    int connection,
    std::chrono::milliseconds timeout,
    const std::function<int(const keeper_parts&)>& keep) {
  watchdog_link front{connection, timeout};
  adopt_orphans();
  waiting_command command{words, connection};
  const pid_t job_session = ::getsid(0);
  ::setsid();
  return keep({front, command, job_session});
}

}  // namespace

int run_with_keeper(
    const std::vector<std::string>& command,
    std::chrono::milliseconds timeout,
    const std::function<int(const keeper_parts&)>& keep,
    int failed) {
  occupy_standard_files_for_job();
  // If SIGCHLD was inherited as ignored, no child could be waited for.
  ::signal(SIGCHLD, SIG_DFL);
  adopt_orphans();
  // A shell that has called `exec` for this program leaves its background processes to it.
  const std::vector<pid_t> earlier = own_children();
  // The keeper inherits the blocked signals, and takes none of them.
  const stop_signals signals{signals_to_take()};
  const std::array<int, 2> connection = watchdog_link::connect();
  const pid_t keeper = ::fork();
  ATOMIX_CHECK(keeper >= 0, "there is a process for the keeper");
  if (keeper == 0) {
    ::close(connection[0]);
    ::_exit(be_keeper(command, connection[1], timeout, keep));
  }
  ::close(connection[1]);
  watchdog_link line{connection[0], timeout};
  return front_process{signals, earlier, keeper, line}.run(failed);
}

}  // namespace atomix::tools
