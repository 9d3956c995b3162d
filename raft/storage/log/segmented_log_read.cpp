// SPDX-License-Identifier: Apache-2.0
// Reads entries back, while others are written.
#include "instrumentation/constant.hpp"
#include "raft/storage/log/record.hpp"
#include "raft/storage/log/segmented_log.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace atomix::raft {
namespace {

constexpr std::size_t readers_max = 16;  // open files

}  // namespace

absl::StatusOr<segmented_log::read_plan> segmented_log::plan_read(
    index_t from, std::size_t bytes_max) const {
  const std::lock_guard guard(state_mutex_);
  if (!failure_.ok()) return failure_;
  read_plan plan;
  plan.replacements = replacements_;
  if (from <= index_.start() || from > index_.last()) return plan;
  const entry_location first = index_.at(from);
  entry_location before = first;
  for (index_t i = from; i <= index_.last(); i = i.next()) {
    const entry_location here = index_.at(i);
    // Within a segment, later entries have higher offsets, unless an older entry was replaced.
    if (here.sequence != first.sequence || here.offset < before.offset) break;
    if (here.offset - first.offset > bytes_max) break;
    plan.locations.push_back(here);
    before = here;
  }
  // In an earlier segment, only zeros follow the records, up to the end of the file.
  if (first.sequence == current_->sequence) plan.end = published_;
  return plan;
}

absl::StatusOr<file*> segmented_log::reader_of(std::uint64_t sequence) {
  // A slow follower reads few segments.
  if (readers_.size() >= drawn(constant::log_readers_max, readers_max)) readers_.clear();
  auto& reader = readers_[sequence];
  if (reader == nullptr) {
    const std::string path = absl::StrCat(options_.directory, "/", segment_name(sequence));
    auto opened = files_.open(path, open_mode::existing);
    if (!opened.ok()) return opened.status();
    reader = *std::move(opened);
  }
  return reader.get();
}

absl::StatusOr<std::vector<entry>> segmented_log::read(index_t from, std::size_t bytes_max) {
  const std::lock_guard reading(read_mutex_);
  std::vector<entry> out;
  std::size_t bytes = 0;
  std::optional<std::uint64_t> replacements;
  while (out.empty() || bytes < bytes_max) {
    const index_t next{from.value() + out.size()};
    auto plan = plan_read(next, bytes_max - bytes);
    if (!plan.ok()) return plan.status();
    // All parts of one read must come from the same log, with no replacement in between.
    if (replacements.value_or(plan->replacements) != plan->replacements) break;
    replacements = plan->replacements;
    if (plan->locations.empty()) break;
    auto part = read_planned(next, bytes_max - bytes, *plan);
    if (!part.ok()) return part.status();
    for (entry& e : *part) {
      bytes += e.data.size();
      out.push_back(std::move(e));
    }
  }
  return out;
}

/// The bytes from the first planned record to the end of the last one.
absl::StatusOr<shared_bytes> segmented_log::load_planned(
    std::size_t bytes_max, const read_plan& plan, std::uint32_t salt) {
  auto source = reader_of(plan.locations.front().sequence);
  if (!source.ok()) return source.status();
  const std::uint64_t start = plan.locations.front().offset;
  const std::uint64_t last = plan.locations.back().offset;
  const std::uint64_t needed = last - start + record_header_bytes;
  const std::uint64_t size = std::min(plan.end - start, std::max<std::uint64_t>(needed, bytes_max));
  auto loaded = (*source)->read(start, static_cast<std::size_t>(size));
  if (!loaded.ok()) return loaded.status();
  record_header header;
  const std::size_t at = std::min(static_cast<std::size_t>(last - start), loaded->size());
  if (decode_header(std::string_view(*loaded).substr(at), salt, last, header)) {
    const std::size_t wanted = at + record_bytes(header.data_bytes);
    if (wanted > loaded->size()) {
      auto rest = (*source)->read(start + loaded->size(), wanted - loaded->size());
      if (!rest.ok()) return rest.status();
      loaded->append(*rest);
    }
  }
  return shared_bytes(*std::move(loaded));
}

absl::StatusOr<std::vector<entry>> segmented_log::read_planned(
    index_t from, std::size_t bytes_max, const read_plan& plan) {
  const std::uint64_t sequence = plan.locations.front().sequence;
  const std::uint32_t salt = segment_salt(uuid_, sequence);
  auto chunk = load_planned(bytes_max, plan, salt);
  if (!chunk.ok()) return in_segment(sequence, chunk.status());
  std::vector<entry> out;
  for (const entry_location& location : plan.locations) {
    const std::size_t at = location.offset - plan.locations.front().offset;
    const std::uint64_t index = from.value() + out.size();
    const std::string_view bytes = chunk->view().substr(std::min(at, chunk->size()));
    record_header header;
    const bool good = decode_header(bytes, salt, location.offset, header)
                      && header.type == record_type::entry && header.index_or_vote == index
                      && data_intact(
                          header,
                          bytes.substr(record_header_bytes, padded(header.data_bytes)),
                          salt,
                          location.offset);
    if (!good) return unreadable_entry(options_.directory, location, index_t{index});
    out.push_back(
        {header.id(),
         header.kind,
         header.time,
         chunk->slice(at + record_header_bytes, header.data_bytes)});
  }
  return out;
}

}  // namespace atomix::raft
