// SPDX-License-Identifier: Apache-2.0
/// \file Reads a damaged record, for the recovery of a cluster.
#pragma once

#include "raft/base/zeros.hpp"
#include "raft/storage/log/record.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace atomix::raft {

/// Decodes a record of term and vote in which one byte is damaged. Its checksum finds that byte.
/// Skipping the record would not do: it has the size of an empty entry, which could have replaced
/// the last one.
[[nodiscard]] inline bool repair_state_record(
    std::string_view damaged, std::uint32_t salt, std::uint64_t offset, record_header& out) {
  if (size_without_zeros(damaged) == 0) return false;
  std::string bytes{damaged};
  for (char& byte : bytes) {
    const char found = byte;
    for (int value = 0; value < 256; ++value) {
      byte = static_cast<char>(value);
      if (decode_header(bytes, salt, offset, out))
        return out.known && out.type == record_type::state && out.data_bytes == 0;
    }
    byte = found;
  }
  return false;
}

}  // namespace atomix::raft
