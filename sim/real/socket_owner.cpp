// SPDX-License-Identifier: Apache-2.0
#include "sim/real/socket_owner.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_split.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>
#include <vector>

namespace atomix::sim::real {
namespace {

// Returns the name that /proc gives to the descriptor of this connection; empty if it is gone.
std::string socket_name(std::uint16_t from, std::uint16_t to) {
  constexpr std::size_t inode_column = 9;
  const std::string local = absl::StrFormat(":%04X", from);
  const std::string remote = absl::StrFormat(":%04X", to);
  std::ifstream table{"/proc/net/tcp"};
  for (std::string line; std::getline(table, line);) {
    const std::vector<std::string> row = absl::StrSplit(line, ' ', absl::SkipEmpty());
    if (row.size() > inode_column && absl::EndsWith(row[1], local)
        && absl::EndsWith(row[2], remote))
      return absl::StrCat("socket:[", row[inode_column], "]");
  }
  return {};
}

bool has_descriptor(pid_t process, const std::string& name) {
  std::error_code error;
  std::filesystem::directory_iterator each{absl::StrCat("/proc/", process, "/fd"), error};
  for (; !error && each != std::filesystem::directory_iterator{}; each.increment(error)) {
    std::error_code closed_meanwhile;
    if (std::filesystem::read_symlink(each->path(), closed_meanwhile) == name) return true;
  }
  return false;
}

}  // namespace

std::optional<std::size_t> owner_of_connection(
    std::uint16_t from, std::uint16_t to, std::span<const pid_t> processes) {
  const std::string name = socket_name(from, to);
  for (std::size_t i = 0; i < processes.size() && !name.empty(); ++i)
    if (has_descriptor(processes[i], name)) return i;
  return std::nullopt;
}

}  // namespace atomix::sim::real
