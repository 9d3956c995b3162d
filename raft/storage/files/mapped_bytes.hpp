// SPDX-License-Identifier: Apache-2.0
/// \file A part of a file as bytes of the page cache: no copy, and no memory that the kernel cannot
/// reclaim. Startup reads gigabytes, and allocating memory would cost more than the reading.
#pragma once

#include "raft/base/shared_bytes.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace atomix::raft {

/// Maps part of a file. Returns nothing if a copy is cheaper, or if the kernel cannot map and read
/// all of it.
/// Requires: the file has these bytes, and keeps them while the result lives.
[[nodiscard]] std::optional<shared_bytes> map_bytes(int fd, std::uint64_t offset, std::size_t size);

/// Tells whether bytes can be read without a SIGBUS, which follows if their file was truncated or
/// their page cannot be read in again.
class mapping_check {
 public:
  /// `bytes` need not be mapped. Cost: a system call, unless the previous call had the same pages.
  [[nodiscard]] bool is_readable(std::string_view bytes);

 private:
  std::uintptr_t begin_ = 0;  // the pages that were last found readable
  std::uintptr_t end_ = 0;
};

}  // namespace atomix::raft
