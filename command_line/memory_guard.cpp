// SPDX-License-Identifier: Apache-2.0
#include "command_line/memory_guard.hpp"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <limits>
#include <new>
#include <string>

namespace atomix {
namespace {

constexpr std::uint64_t unlimited = std::numeric_limits<std::uint64_t>::max();

std::uint64_t number_in(const std::filesystem::path& path) {
  std::uint64_t number = 0;
  return std::ifstream{path} >> number ? number : unlimited;
}

std::uint64_t limit_of_control_group() {
  std::uint64_t least = std::min(
      number_in("/sys/fs/cgroup/memory.max"),
      number_in("/sys/fs/cgroup/memory/memory.limit_in_bytes"));
  std::ifstream groups{"/proc/self/cgroup"};
  for (std::string line; std::getline(groups, line);) {
    if (!line.starts_with("0::/")) continue;
    std::filesystem::path directory = "/sys/fs/cgroup";
    for (const auto& part : std::filesystem::path{line.substr(4)})
      least = std::min(least, number_in((directory /= part) / "memory.max"));
  }
  return least;
}

std::uint64_t resident_bytes_of(pid_t process) {
  std::uint64_t size = 0;
  std::uint64_t pages = 0;
  std::ifstream{"/proc/" + std::to_string(process) + "/statm"} >> size >> pages;
  return pages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

[[noreturn]] void be_child(pid_t parent, const std::function<int()>& work) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(EXIT_FAILURE);
  std::set_new_handler([] { ::raise(SIGKILL); });
  std::exit(work());  // NOLINT(concurrency-mt-unsafe): there is one thread
}

}  // namespace

std::uint64_t available_memory() {
  std::ifstream figures{"/proc/meminfo"};
  std::uint64_t kibibytes = unlimited >> 10U;
  for (std::string word; figures >> word;)
    if (word == "MemAvailable:") figures >> kibibytes;
  return std::min(kibibytes << 10U, limit_of_control_group());
}

std::optional<int> run_within_memory(std::uint64_t bytes, const std::function<int()>& work) {
  constexpr int milliseconds_between_looks = 5;
  std::array<int, 2> life{};  // a pipe that closes when the child ends
  if (::pipe(life.data()) != 0) return work();
  std::cout.flush();
  std::signal(SIGCHLD, SIG_DFL);
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child == 0) be_child(parent, work);
  ::close(life[1]);
  pollfd end{life[0], POLLIN, 0};
  while (child > 0 && ::poll(&end, 1, milliseconds_between_looks) <= 0)
    if (resident_bytes_of(child) > bytes) ::kill(child, SIGKILL);
  ::close(life[0]);
  if (child < 0) return work();
  int status = 0;
  TEMP_FAILURE_RETRY(::waitpid(child, &status, 0));
  if (WIFEXITED(status)) return WEXITSTATUS(status);
  if (WTERMSIG(status) == SIGKILL) return std::nullopt;
  std::signal(WTERMSIG(status), SIG_DFL);
  ::raise(WTERMSIG(status));
  std::abort();
}

}  // namespace atomix
