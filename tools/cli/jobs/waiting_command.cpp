// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/jobs/waiting_command.hpp"

#include "command_line/inherited_signals.hpp"

#include "raft/base/check.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <utility>

#include "tools/cli/jobs/watchdog_link.hpp"

namespace atomix::tools {
namespace {

std::array<int, 2> make_pipe() {
  std::array<int, 2> ends{};
  ATOMIX_CHECK(::pipe2(ends.data(), O_CLOEXEC) == 0, "there is a pipe to the command");
  return ends;
}

std::string read_to_end(int file) {
  std::string text;
  std::array<char, 256> part{};
  while (true) {
    const auto size = ::read(file, part.data(), part.size());
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0) return text;
    text.append(part.data(), static_cast<std::size_t>(size));
  }
}

// Reads "NAME=value" from the gate, and sets that variable. Exits if the gate closes without it.
void wait_for_permission(int gate) {
  const std::string variable = read_to_end(gate);
  const std::size_t name_end = variable.find('=');
  if (name_end == std::string::npos) ::_exit(EXIT_FAILURE);
  ::setenv(variable.substr(0, name_end).c_str(), variable.substr(name_end + 1).c_str(), 1);
}

// Executes the command. Returns errno if that fails.
int become(const std::vector<std::string>& command) {
  std::vector<char*> arguments;
  arguments.reserve(command.size() + 1);
  for (const std::string& argument : command)
    arguments.push_back(const_cast<char*>(argument.c_str()));
  arguments.push_back(nullptr);
  restore_inherited_signals();
  ::execvp(arguments[0], arguments.data());
  return errno;
}

}  // namespace

waiting_command::waiting_command(const std::vector<std::string>& command, int announce_to) {
  const auto gate = make_pipe();
  const auto report = make_pipe();
  const pid_t parent = ::getpid();
  pid_ = ::fork();
  ATOMIX_CHECK(pid_ >= 0, "there is a process for the command");
  if (pid_ == 0) {
    ::close(gate[1]);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    // The parent may have ended before the line above.
    if (::getppid() != parent) ::_exit(EXIT_FAILURE);
    wait_for_permission(gate[0]);
    watchdog_link::send(announce_to, ::getpid());
    const int error = become(command);
    [[maybe_unused]] const auto written = ::write(report[1], &error, sizeof error);
    ::_exit(EXIT_FAILURE);
  }
  ::close(gate[0]);
  ::close(report[1]);
  gate_ = gate[1];
  report_ = report[0];
}

waiting_command::~waiting_command() {
  if (gate_ >= 0) ::close(gate_);
  ::close(report_);
}

void waiting_command::begin(const std::string& name, const std::string& value) {
  const std::string variable = name + "=" + value;
  // The write fails only if the process was killed, which its exit status then shows.
  [[maybe_unused]] const auto written = ::write(gate_, variable.data(), variable.size());
  ::close(std::exchange(gate_, -1));
}

int waiting_command::start_error() const {
  int error = 0;
  return ::read(report_, &error, sizeof error) == sizeof error ? error : 0;
}

}  // namespace atomix::tools
