// SPDX-License-Identifier: Apache-2.0
#include "raft/storage/log/reserve.hpp"

#include <algorithm>

namespace atomix::raft {
namespace {

std::string reserve_path(const std::string& directory) {
  return directory + "/reserve";
}

}  // namespace

std::uint64_t reserve_bytes(const disk_space& space) {
  return std::min<std::uint64_t>(space.total_bytes / 16, 16U << 20U);
}

std::uint64_t reserved_bytes(file_system& files, const std::string& directory) {
  const auto there = files.open(reserve_path(directory), open_mode::existing);
  return there.ok() ? (*there)->size().value_or(0) : 0;
}

void create_reserve(file_system& files, const std::string& directory, std::uint64_t bytes) {
  release_reserve(files, directory);
  const auto made = files.open(reserve_path(directory), open_mode::create);
  if (made.ok() && !(*made)->allocate(bytes).ok()) release_reserve(files, directory);
}

bool release_reserve(file_system& files, const std::string& directory) {
  return files.remove(reserve_path(directory)).ok();
}

}  // namespace atomix::raft
