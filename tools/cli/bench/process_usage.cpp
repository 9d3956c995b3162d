// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/bench/process_usage.hpp"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <unistd.h>

#include <fstream>
#include <set>
#include <string>

namespace atomix::tools {

std::optional<pid_t> first_missing(const std::vector<pid_t>& pids) {
  for (const pid_t pid : pids)
    if (resident_bytes({pid}) == 0) return pid;
  return std::nullopt;
}

std::uint64_t resident_bytes(const std::vector<pid_t>& pids) {
  std::uint64_t pages = 0;
  for (const pid_t pid : std::set<pid_t>{pids.begin(), pids.end()}) {
    std::ifstream file{absl::StrCat("/proc/", pid, "/statm")};
    std::uint64_t mapped = 0;
    std::uint64_t resident = 0;
    if (file >> mapped >> resident) pages += resident;
  }
  return pages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

double cpu_seconds(const std::vector<pid_t>& pids) {
  double ticks = 0;
  for (const pid_t pid : std::set<pid_t>{pids.begin(), pids.end()}) {
    std::ifstream file{absl::StrCat("/proc/", pid, "/stat")};
    std::string text;
    std::getline(file, text, '\0');
    // The second field, the name, is in parentheses and may contain anything, so count from its
    // end.
    const std::size_t name_end = text.rfind(')');
    if (name_end == std::string::npos) continue;
    const std::vector<std::string> fields = absl::StrSplit(text.substr(name_end + 2), ' ');
    double user = 0;
    double system = 0;
    if (fields.size() > 12 && absl::SimpleAtod(fields[11], &user)
        && absl::SimpleAtod(fields[12], &system))
      ticks += user + system;
  }
  return ticks / static_cast<double>(::sysconf(_SC_CLK_TCK));
}

}  // namespace atomix::tools
