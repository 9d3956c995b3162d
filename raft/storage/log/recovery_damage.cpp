// SPDX-License-Identifier: Apache-2.0
// What recovery finds out about damage without reading entries.
#include "raft/storage/files/chunk_reader.hpp"
#include "raft/storage/log/record.hpp"
#include "raft/storage/log/recovery.hpp"
#include "raft/storage/log/segment.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::raft {

std::optional<found_record> next_record(file& segment, std::uint32_t salt, std::uint64_t offset) {
  chunk_reader reader{segment};
  for (record_header header;; offset += record_align) {
    const auto bytes = reader.look_at(offset, record_header_bytes);
    if (!bytes.ok() || bytes->size() < record_header_bytes) return std::nullopt;
    if (decode_header(*bytes, salt, offset, header)) return found_record{offset, header.batch};
  }
}

std::optional<segment_header> header_from_records(
    file& segment, const std::string& uuid, std::uint64_t sequence) {
  const std::uint32_t salt = segment_salt(uuid, sequence);
  const auto first = next_record(segment, salt, segment_header_bytes);
  if (!first) return std::nullopt;
  segment_header derived;
  derived.sequence = sequence;
  derived.uuid = uuid;
  derived.first_batch = first->batch;
  chunk_reader reader{segment};
  record_header record;
  for (std::uint64_t offset = first->offset; derived.first_index.is_none();
       offset += record_bytes(record.data_bytes)) {
    const auto bytes = reader.look_at(offset, record_header_bytes);
    if (!bytes.ok() || !decode_header(*bytes, salt, offset, record)) break;
    if (record.type == record_type::entry) derived.first_index = record.id().index;
  }
  return derived;
}

absl::StatusOr<std::uint64_t> last_segment(
    const std::string& directory, const std::vector<std::string>& names, std::uint64_t first) {
  std::vector<std::uint64_t> found;
  for (const std::string& name : names) {
    const auto sequence = sequence_of(name);
    if (sequence && *sequence >= first) found.push_back(*sequence);
  }
  std::sort(found.begin(), found.end());
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (found[i] == first + i) continue;
    return damaged(absl::StrCat(directory, "/", segment_name(first + i), " is missing."));
  }
  return found.empty() ? 0 : found.back();
}

}  // namespace atomix::raft
