// SPDX-License-Identifier: Apache-2.0
/// \file A file of records in the working directory, which survives crashes and failed syncs.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <span>
#include <vector>

namespace deep_bugs {

struct record {
  std::int32_t kind = 0;
  std::int32_t first = 0;
  std::int32_t second = 0;
  std::uint32_t check = sum();

  [[nodiscard]] std::uint32_t sum() const {
    std::uint32_t hash = 2'166'136'261U;
    for (const std::int32_t each : {kind, first, second})
      hash = (hash ^ static_cast<std::uint32_t>(each)) * 16'777'619U;
    return hash;
  }
};

/// Lives as long as its process, which it ends at an error of the disk.
class journal {
 public:
  /// Returns the intact records. It writes them to a new file, since they may not be durable.
  std::vector<record> recover() {
    std::vector<record> all(records_max);
    const int old = ::open("journal", O_RDONLY | O_CREAT, 0600);
    const ssize_t bytes = ::read(old, all.data(), std::span{all}.size_bytes());
    require(bytes >= 0);
    std::size_t intact = 0;
    while (intact < static_cast<std::size_t>(bytes) / sizeof(record)
           && all[intact].check == all[intact].sum())
      ++intact;
    all.resize(intact);
    file_ = ::open("journal.new", O_WRONLY | O_CREAT | O_TRUNC, 0600);
    write(all);
    sync();
    require(std::rename("journal.new", "journal") == 0 && ::fsync(::open(".", O_RDONLY)) == 0);
    return all;
  }

  void write(std::span<const record> more) const {
    const auto bytes = static_cast<ssize_t>(more.size_bytes());
    require(::write(file_, more.data(), more.size_bytes()) == bytes);
  }
  void sync() const { require(::fdatasync(file_) == 0); }

 private:
  static constexpr std::size_t records_max = 8'192;  // enough for some minutes

  static void require(bool has_worked) {
    if (!has_worked) std::_Exit(1);
  }

  int file_ = -1;
};

}  // namespace deep_bugs
