// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/jobs/command_keeper.hpp"

#include "command_line/output.hpp"
#include "command_line/stop_signals.hpp"

#include "raft/base/check.hpp"

#include <absl/strings/str_cat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <utility>

#include "tools/cli/jobs/command_work.hpp"
#include "tools/cli/os/child_process.hpp"

namespace atomix::tools {
namespace {

// The words that are sent on the link. Smaller numbers are signals.
constexpr int run_begins = 1'000;
constexpr int run_succeeded = 1'001;
constexpr int run_failed = 1'002;

// The part that runs in the keeper process.
class run_keeper {
 public:
  run_keeper(std::vector<std::string> command, watchdog_link& owner, const unnamed_file& mailbox)
      : command_(std::move(command)), owner_(owner), mailbox_(mailbox) {}

  void serve() {
    adopt_orphans();
    while (!owner_.is_gone()) {
      wait_for_any({owner_.fd()});
      if (owner_.take() != run_begins) continue;
      const absl::Status how = run(mailbox_.content());
      static_cast<void>(mailbox_.replace(std::string(how.message())));
      owner_.tell(how.ok() ? run_succeeded : run_failed);
    }
  }

 private:
  // An order is the environment, with a null byte after each entry and one more; then the input.
  absl::Status run(const std::string& order) {
    child_setup setup;
    setup.command = command_;
    std::size_t at = 0;
    while (order[at] != '\0')
      at += setup.environment.emplace_back(&order[at]).size() + 1;
    const unnamed_file input{order.substr(at + 1)};
    if (!input.is_open()) return absl::ErrnoToStatus(errno, "No memory for the input");
    setup.input = input.fd();
    const absl::StatusOr<pid_t> child = start_child(setup);
    return child.ok() ? outlast(*child) : child.status();
  }

  absl::Status outlast(pid_t child) {
    const command_work work{::getpid(), ::getsid(0), child};
    std::optional<int> code;
    int last_signal = 0;
    owner_.forgive();
    for (int waits = 0; reap(child, code) && (!code || work.is_running()); waits += code ? 1 : 0) {
      if (waits == 4 && last_signal == 0)
        say("The command has ended, but not what it started: the task runs until that ends.");
      wait_for_any({children_.fd(), owner_.fd()}, owner_.beat_interval());
      while (const auto signal = owner_.take()) {
        last_signal = *signal;
        work.signal(*signal);
      }
      if (owner_.is_gone() || owner_.is_silent()) last_signal = SIGKILL;
      // Repeat the SIGKILL: a process that was started during the last one has missed it.
      if (last_signal == SIGKILL) work.signal(SIGKILL);
    }
    if (code != 0) return absl::AbortedError(absl::StrCat("exit code ", code.value_or(-1)));
    return last_signal == 0 ? absl::OkStatus() : absl::AbortedError("interrupted");
  }

  // Sets `code` once `child` has ended. Returns false if this process has no children left.
  bool reap(pid_t child, std::optional<int>& code) const {
    while (children_.take()) {
    }
    int status = 0;
    pid_t ended = 0;
    while ((ended = ::waitpid(-1, &status, WNOHANG)) > 0)
      if (ended == child) code = exit_code_of(status);
    return ended == 0;
  }

  const std::vector<std::string> command_;
  watchdog_link& owner_;
  const unnamed_file& mailbox_;
  const stop_signals children_{std::vector<int>{SIGCHLD}};
};

}  // namespace

command_keeper::list command_keeper::start(
    const std::vector<std::string>& command, std::size_t count, std::chrono::milliseconds timeout) {
  adopt_orphans();
  list all;
  while (all.size() < count) {
    auto next = std::make_unique<command_keeper>();
    const std::array<int, 2> connection = watchdog_link::connect();
    next->pid_ = ::fork();
    ATOMIX_CHECK(next->pid_ >= 0, "there is a process for the keeper");
    if (next->pid_ == 0) {
      all.clear();  // closes the other keepers' links, so that they notice when the owner ends
      ::close(connection[0]);
      watchdog_link owner{connection[1], timeout};
      run_keeper{command, owner, next->mailbox_}.serve();
      ::_exit(0);
    }
    ::close(connection[1]);
    next->link_ = std::make_unique<watchdog_link>(connection[0], timeout);
    all.push_back(std::move(next));
  }
  return all;
}

void command_keeper::kill_orphans(const list& keepers, std::vector<pid_t> others) {
  for (const auto& keeper : keepers)
    if (!keeper->is_gone()) others.push_back(keeper->pid_);
  const command_work orphans{::getpid(), ::getsid(0), -1, std::move(others)};
  while (orphans.is_running()) {
    orphans.signal(SIGKILL);
    wait_for_any({}, std::chrono::milliseconds{10});
  }
}

absl::Status command_keeper::begin(
    const std::vector<std::string>& environment, const std::string& input) {
  std::string order;
  for (const std::string& entry : environment)
    order.append(entry).push_back('\0');
  order.push_back('\0');
  if (!mailbox_.replace(order + input))
    return absl::ErrnoToStatus(errno, "No memory for the input");
  link_->tell(run_begins);
  return absl::OkStatus();
}

std::optional<absl::Status> command_keeper::poll() {
  const std::optional<int> word = link_->take();
  if (word) return *word == run_failed ? absl::AbortedError(mailbox_.content()) : absl::OkStatus();
  if (is_gone()) return absl::AbortedError("The process that kept the command was killed.");
  link_->beat();
  return std::nullopt;
}

}  // namespace atomix::tools
