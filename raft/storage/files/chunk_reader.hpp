// SPDX-License-Identifier: Apache-2.0
/// \file Reads a file front to back in large chunks; what it hands out shares them, nothing is
/// copied.
#pragma once

#include "raft/base/shared_bytes.hpp"
#include "raft/storage/file_system.hpp"

#include <absl/status/statusor.h>

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

namespace atomix::raft {

class chunk_reader {
 public:
  static constexpr std::size_t chunk_bytes = 1U << 20U;

  explicit chunk_reader(file& source, std::size_t read_ahead_bytes = chunk_bytes)
      : source_(source), read_ahead_bytes_(read_ahead_bytes) {}

  /// The `size` bytes at `offset`; fewer only at the end of the file. Valid until the next call.
  [[nodiscard]] absl::StatusOr<std::string_view> look_at(std::uint64_t offset, std::size_t size) {
    if (offset < start_ || offset + size > start_ + chunk_.size()) {
      if (at_end_ && offset >= start_) {
        size = left_from(offset, size);
      } else if (auto status = load(offset, size); !status.ok()) {
        return status;
      }
      size = left_from(offset, size);
    }
    if (size == 0) return std::string_view{};
    return chunk_.view().substr(static_cast<std::size_t>(offset - start_), size);
  }
  /// Returns such bytes in a form that may be kept. Requires: `look_at` has just returned them.
  [[nodiscard]] shared_bytes share(std::uint64_t offset, std::size_t size) const {
    return chunk_.slice(static_cast<std::size_t>(offset - start_), size);
  }

 private:
  [[nodiscard]] std::size_t left_from(std::uint64_t offset, std::size_t size) const {
    const std::uint64_t end = start_ + chunk_.size();
    if (offset >= end) return 0;
    return static_cast<std::size_t>(std::min<std::uint64_t>(size, end - offset));
  }

  [[nodiscard]] absl::Status load(std::uint64_t offset, std::size_t size) {
    const std::size_t wanted = reads_ahead_ ? std::max(size, read_ahead_bytes_) : size;
    auto bytes = source_.read_shared(offset, wanted);
    // The bytes before a bad sector are still of use.
    if (!bytes.ok() && std::exchange(reads_ahead_, false)) return load(offset, size);
    if (!bytes.ok()) return bytes.status();
    at_end_ = bytes->size() < wanted;
    chunk_ = *std::move(bytes);
    start_ = offset;
    return absl::OkStatus();
  }

  file& source_;
  std::size_t read_ahead_bytes_;
  shared_bytes chunk_;
  std::uint64_t start_ = 0;
  bool at_end_ = false;  // nothing follows the chunk
  bool reads_ahead_ = true;
};

}  // namespace atomix::raft
