// SPDX-License-Identifier: Apache-2.0
/// \file A part of a snapshot that is written before its size is known. The file has 0 as its size
/// at first. The true size changes the checksums of all blocks from there on.
#pragma once

#include "raft/storage/file_system.hpp"

#include <absl/status/status.h>

#include <cstddef>
#include <cstdint>
#include <deque>

namespace atomix::raft {

class open_part {
 public:
  struct block {
    std::uint64_t position = 0;
    std::size_t bytes = 0;  ///< with its header
    std::uint32_t crc = 0;
  };

  /// `first` is written, and holds nothing but the size.
  explicit open_part(const block& first) : size_block_(first.position), stale_{first} {}

  void add_bytes(std::size_t count) { size_ += count; }
  void add_block(const block& written) { stale_.push_back(written); }

  /// Corrects the next few blocks in `target`. Requires: nothing is added from the first call on.
  [[nodiscard]] absl::Status correct_some(file& target);
  [[nodiscard]] bool is_correct() const { return stale_.empty(); }
  /// The bits in which the checksum of the last corrected block has changed.
  [[nodiscard]] std::uint32_t crc_change() const { return crc_change_; }

 private:
  [[nodiscard]] absl::Status correct(const block& stale, file& target);

  std::uint64_t size_block_;
  std::uint64_t size_ = 0;
  std::deque<block> stale_;
  std::uint32_t crc_change_ = 0;
};

}  // namespace atomix::raft
