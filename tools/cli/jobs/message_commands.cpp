// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/jobs/message_commands.hpp"

#include <absl/strings/str_cat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <optional>
#include <utility>

#include "tools/cli/jobs/command_input.hpp"
#include "tools/cli/os/child_process.hpp"

namespace atomix::tools {

void message_commands::add(std::string content, end done) {
  {
    const std::lock_guard lock{mutex_};
    if (!is_stopped_) {
      queued_.push_back({std::move(content), std::move(done)});
      done = nullptr;
    }
  }
  if (done) return done(absl::CancelledError("The command no longer runs."));
  news_.ring();
}

void message_commands::stop() {
  {
    const std::lock_guard lock{mutex_};
    is_stopped_ = true;
  }
  news_.ring();
}

bool message_commands::is_stopped() const {
  const std::lock_guard lock{mutex_};
  return is_stopped_;
}

std::optional<message_commands::message> message_commands::next() {
  const std::lock_guard lock{mutex_};
  if (queued_.empty()) return std::nullopt;
  std::optional<message> first = std::move(queued_.front());
  queued_.pop_front();
  return first;
}

void message_commands::run(const stop_signals& signals) {
  while (!is_stopped()) {
    if (const auto m = next()) {
      m->done(run_for(*m, signals));
      continue;
    }
    wait_for_any({signals.fd(), news_.fd()});
    news_.clear();
    if (signals.take()) stop();
  }
  // Nothing is added after `stop`, so this empties the queue for good.
  while (const auto m = next())
    m->done(absl::CancelledError("The command no longer runs."));
}

absl::StatusOr<std::string> message_commands::run_for(
    const message& m, const stop_signals& signals) {
  const unnamed_file input{m.content};
  const unnamed_file output;
  if (!input.is_open() || !output.is_open())
    return absl::ErrnoToStatus(errno, "No memory for the message");
  child_setup setup;
  setup.command = command_;
  setup.input = input.fd();
  setup.output_file = output.fd();
  const absl::StatusOr<pid_t> child = start_child(setup);
  if (!child.ok()) return child.status();
  const int code = wait_for(*child, signals);
  if (code != 0) return absl::AbortedError(absl::StrCat("exit code ", code));
  std::string printed = output.content();
  if (printed.ends_with('\n')) printed.pop_back();  // as the shell does it
  return printed;
}

int message_commands::wait_for(pid_t child, const stop_signals& signals) {
  const int ended = static_cast<int>(::syscall(SYS_pidfd_open, child, 0));
  int status = 0;
  while (ended >= 0 && ::waitpid(child, &status, WNOHANG) == 0) {
    wait_for_any({signals.fd(), ended});
    const auto arrived = signals.take_arrival();
    if (!arrived) continue;
    stop();
    // A signal from the terminal has already reached the command.
    if (!arrived->is_from_kernel) ::kill(child, arrived->number);
  }
  if (ended < 0) ::waitpid(child, &status, 0);  // kernels before 5.3 lack pidfd
  if (ended >= 0) ::close(ended);
  return exit_code_of(status);
}

}  // namespace atomix::tools
