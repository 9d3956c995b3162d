// SPDX-License-Identifier: Apache-2.0
/// \file Data directories on a disk in memory, made of whatever bytes.
#pragma once

#include "sim/world/disk/disk.hpp"

#include "raft/storage/files/text_file.hpp"

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tests/fuzz/target.hpp"

namespace atomix::fuzz {

inline constexpr const char* directory = "data";

inline std::unique_ptr<sim::disk> disk_with(const std::map<std::string, std::string>& files) {
  auto made = std::make_unique<sim::disk>(prng{1});
  ATOMIX_CHECK(made->make_directory(directory).ok(), "a fresh disk takes a directory");
  for (const auto& [name, bytes] : files) {
    auto file = made->open(std::string{directory} + "/" + name, raft::open_mode::create);
    ATOMIX_CHECK(file.ok() && (*file)->write(0, bytes).ok(), "a fresh disk takes files");
    ATOMIX_CHECK((*file)->sync().ok(), "a fresh disk syncs files");
  }
  ATOMIX_CHECK(
      made->sync_directory(directory).ok() && made->sync_directory("/").ok(),
      "a fresh disk syncs names");
  made->complete_syncs();
  return made;
}

inline std::string text_in(sim::disk& files, const std::string& name) {
  const auto text = raft::read_text(files, std::string{directory} + "/" + name);
  ATOMIX_CHECK(text.ok() && text->has_value(), "a file that was written can be read");
  return **text;
}

/// The text as it is, and with a last line that is its checksum: few that a fuzzer makes up would
/// be read any further without it.
inline std::vector<std::string> with_either_checksum(std::string_view text) {
  const std::size_t last = text.rfind("crc32c ");
  return {std::string{text}, raft::with_checksum(text.substr(0, last))};
}

}  // namespace atomix::fuzz
