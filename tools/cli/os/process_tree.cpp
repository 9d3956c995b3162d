// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/os/process_tree.hpp"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <system_error>

namespace atomix::tools {
namespace {

struct stat_line {
  process_entry process;
  bool has_ended = false;
};

// Parses "PID (NAME) STATE PARENT GROUP SESSION ...". The name may contain anything, even
// parentheses.
std::optional<stat_line> read_stat(pid_t pid) {
  std::ifstream file{absl::StrCat("/proc/", pid, "/stat")};
  std::string text;
  std::getline(file, text, '\0');  // fails if the process has gone since the file was opened
  const std::size_t name_end = text.rfind(')');
  if (name_end == std::string::npos) return std::nullopt;
  std::istringstream rest{text.substr(name_end + 1)};
  char state = 0;
  pid_t group = 0;
  stat_line line{{.pid = pid}};
  if (!(rest >> state >> line.process.parent >> group >> line.process.session)) return std::nullopt;
  line.process.is_stopped = state == 'T' || state == 't';
  line.has_ended = state == 'Z' || state == 'X';
  return line;
}

std::multimap<pid_t, stat_line> processes_by_parent() {
  std::multimap<pid_t, stat_line> all;
  std::error_code error;
  for (std::filesystem::directory_iterator at{"/proc", error}, end; !error && at != end;
       at.increment(error)) {
    pid_t pid = 0;
    if (!absl::SimpleAtoi(at->path().filename().string(), &pid)) continue;
    if (const auto line = read_stat(pid)) all.emplace(line->process.parent, *line);
  }
  return all;
}

}  // namespace

std::vector<process_entry> descendants_of(pid_t root, const std::vector<pid_t>& without) {
  const auto by_parent = processes_by_parent();
  std::vector<process_entry> found;
  std::vector<pid_t> parents{root};
  while (!parents.empty()) {
    const pid_t parent = parents.back();
    parents.pop_back();
    const auto [first, last] = by_parent.equal_range(parent);
    for (auto child = first; child != last; ++child) {
      const pid_t pid = child->second.process.pid;
      if (std::find(without.begin(), without.end(), pid) != without.end()) continue;
      // A process that has ended may have threads left that still have children.
      parents.push_back(pid);
      if (!child->second.has_ended) found.push_back(child->second.process);
    }
  }
  return found;
}

std::vector<pid_t> own_children() {
  std::vector<pid_t> found;
  // Usually there are no children, and this check saves reading all of /proc.
  siginfo_t info{};
  if (::waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) != 0) return found;
  const pid_t self = ::getpid();
  for (const process_entry& p : descendants_of(self))
    if (p.parent == self) found.push_back(p.pid);
  return found;
}

}  // namespace atomix::tools
