// SPDX-License-Identifier: Apache-2.0
/// \file The files of a log, made of whatever bytes.
#pragma once

#include "raft/base/crc32c.hpp"
#include "raft/storage/files/little_endian.hpp"
#include "raft/storage/log/record.hpp"
#include "raft/storage/log/segment.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::fuzz {

inline constexpr std::string_view uuid = "0f8fad5b-d9cb-469f-a165-70867728950e";
inline constexpr std::size_t segment_bytes = 4096;
inline constexpr std::size_t segments_max = 4;

/// Each piece of `segment_bytes` is a segment; the last one holds all that is left.
inline std::vector<std::string> cut_into_segments(std::string_view bytes) {
  std::vector<std::string> segments;
  while (segments.size() + 1 < segments_max && bytes.size() > segment_bytes) {
    segments.emplace_back(bytes.substr(0, segment_bytes));
    bytes.remove_prefix(segment_bytes);
  }
  segments.emplace_back(bytes);
  return segments;
}

/// Puts every checksum right, as far as records follow each other: few that a fuzzer makes up would
/// be read any further without it. Where the fields stand is said in docs/log_format.md.
inline void repair_checksums(std::string& segment, std::uint64_t sequence) {
  using raft::get;
  using raft::put;
  constexpr std::size_t header_crc = raft::segment_header_bytes - 4;
  if (segment.size() < raft::segment_header_bytes) return;
  char* const at = segment.data();
  put(at + header_crc, crc32c({at, header_crc}));
  const std::uint32_t salt = raft::segment_salt(uuid, sequence);
  std::size_t offset = raft::segment_header_bytes;
  while (offset + raft::record_header_bytes <= segment.size()) {
    char* const header = at + offset;
    const auto place = salt ^ static_cast<std::uint32_t>(offset / raft::record_align);
    const std::size_t data = offset + raft::record_header_bytes;
    const std::size_t padded = raft::padded(get<std::uint32_t>(header + 4));
    if (get<std::uint8_t>(header + 16) == 0) return;  // zeros: filled ahead
    if (padded <= segment.size() - data) put(header + 20, crc32c({at + data, padded}, place));
    put(header, crc32c({header + 4, raft::record_header_bytes - 4}, place));
    if (padded > segment.size() - data) return;
    offset = data + padded;
  }
}

}  // namespace atomix::fuzz
