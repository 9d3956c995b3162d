// SPDX-License-Identifier: Apache-2.0
#include "raft/storage/snapshots/open_part.hpp"

#include "raft/base/crc32c.hpp"
#include "raft/storage/files/little_endian.hpp"
#include "raft/storage/snapshots/snapshot_layout.hpp"

#include <string>

namespace atomix::raft {

absl::Status open_part::correct_some(file& target) {
  constexpr int blocks_at_once = 16;
  for (int i = 0; i < blocks_at_once && !stale_.empty(); ++i) {
    if (auto s = correct(stale_.front(), target); !s.ok()) return s;
    stale_.pop_front();
  }
  return absl::OkStatus();
}

// A CRC is affine in its data and its initial value. So its change follows from their changes
// alone, and the block need not be read.
absl::Status open_part::correct(const block& stale, file& target) {
  using snapshot_layout::number_bytes;
  std::string data_change(stale.bytes - snapshot_layout::at_block_size, '\0');
  const std::uint32_t crc_of_zeros = crc32c(data_change);
  if (stale.position == size_block_) {
    std::string size(number_bytes, '\0');
    put(size.data(), size_);
    data_change.replace(data_change.size() - number_bytes, number_bytes, size);
    if (auto s = target.write(size_block_ + snapshot_layout::header_bytes, size); !s.ok()) return s;
  }
  crc_change_ = crc32c(data_change, crc_change_) ^ crc_of_zeros;
  std::string crc(sizeof stale.crc, '\0');
  put(crc.data(), stale.crc ^ crc_change_);
  return target.write(stale.position, crc);
}

}  // namespace atomix::raft
