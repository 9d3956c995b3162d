// SPDX-License-Identifier: Apache-2.0
// Compares the cost of a guest's system call with that of a bare ptrace stop, on one processor.
#include "sim/guest/tracing/own_processor.hpp"
#include "sim/testing/command.hpp"

#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <filesystem>

namespace {

constexpr int count = 50'000;

// Of this process and its children that have ended.
double microseconds_used() {
  double sum = 0;
  for (const int who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
    rusage used{};
    getrusage(who, &used);
    for (const timeval& part : {used.ru_utime, used.ru_stime})
      sum += static_cast<double>(part.tv_sec * 1'000'000 + part.tv_usec);
  }
  return sum;
}

// The tracer only continues and waits.
double bare_stop() {
  const double start = microseconds_used();
  const pid_t child = fork();
  if (child == 0) {
    ptrace(PTRACE_TRACEME, 0, 0L, 0L);
    raise(SIGSTOP);
    while (getppid() != 0) {
    }
  }
  for (int i = 0; i < count && waitpid(child, nullptr, 0) == child; ++i)
    ptrace(PTRACE_SYSCALL, child, 0L, 0L);
  kill(child, SIGKILL);
  for (int status = 0; waitpid(child, &status, 0) == child && WIFSTOPPED(status);) {
  }
  return (microseconds_used() - start) / count;
}

double guest_loop(const std::string& kind) {
  namespace testing = atomix::testing;
  const std::string self = std::filesystem::read_symlink("/proc/self/exe");
  const auto run_one = [&](int rounds) {
    const std::string line =
        "'" + self + "' " + kind + " " + std::to_string(rounds) + "; echo ready; sleep 1000";
    const auto make = [&] {
      return testing::experiment{}.without_cluster().nodes(
          "loop", 1, testing::command(line, {.ready = "ready", .folder = "/", .show = {self}}));
    };
    const double start = microseconds_used();
    const testing::result r =
        testing::run(make, {.time = std::chrono::milliseconds{100}, .faults = "none"});
    if (!r.ok()) std::fputs(r.text().c_str(), stderr);
    return microseconds_used() - start;
  };
  const double of_start = run_one(0);
  return (run_one(count) - of_start) / count;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc == 3) {
    for (int left = std::stoi(argv[2]); left > 0; --left)
      static_cast<void>(argv[1] == std::string{"call"} ? getppid() : std::time(nullptr));
    return 0;
  }
  const auto pinned = atomix::guest::own_processor::of_this_thread();
  double bare = 1e9;
  double call = 1e9;
  double clock = 1e9;
  for (int trial = 0; trial < 5; ++trial) {
    bare = std::min(bare, bare_stop());
    call = std::min(call, guest_loop("call"));
    clock = std::min(clock, guest_loop("clock"));
  }
  std::printf(
      "| bare ptrace stop | system call of a guest | read of the clock |\n|---|---|---|\n| %.1f µs "
      "| %.1f µs | %.2f µs |\n",
      bare,
      call,
      clock);
}
