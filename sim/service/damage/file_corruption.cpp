// SPDX-License-Identifier: Apache-2.0
#include "sim/service/damage/file_corruption.hpp"

#include "sim/service/damage/log_damage.hpp"
#include "sim/service/damage/whole_files.hpp"
#include "sim/world/disk/pages.hpp"

#include "instrumentation/probe.hpp"
#include "raft/base/zeros.hpp"
#include "raft/storage/directory/directory_scan.hpp"
#include "raft/storage/directory/set_aside.hpp"
#include "raft/storage/log/end_mark.hpp"
#include "raft/storage/log/record.hpp"
#include "raft/storage/log/segment.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <optional>
#include <vector>

namespace atomix::sim {
namespace {

struct byte_span {
  std::string name;
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
};

std::optional<byte_span> place_in_file(const disk& media, corruption_place where, prng& rng) {
  const auto intact = media.copy_of_cache(disk::with_corruption::no);
  std::vector<std::string> names = data_files(*intact);
  const std::vector<index_t> snapshots = raft::snapshots_among(names);
  if (where == corruption_place::newest_snapshot && !snapshots.empty())
    names = {raft::snapshot_name(snapshots.front())};
  if (names.empty()) return std::nullopt;
  const std::string& name = names[rng.below(names.size())];
  const std::string bytes = read_data_file(*intact, name);
  const std::size_t used = size_without_zeros(bytes);
  return byte_span{name, 0, used == 0 || rng.chance(1, 8) ? bytes.size() : used};
}

std::optional<byte_span> place_in_log(
    const disk& media, corruption_place where, prng& rng, index_t after) {
  auto log = scan_cache(media, disk::with_corruption::no);
  if (!log) return std::nullopt;
  auto& entries = log->recovered.entries;
  std::erase_if(entries, [after](const raft::entry& e) { return e.id.index <= after; });
  if (entries.empty()) return std::nullopt;
  const bool is_last = where == corruption_place::last_record;
  const raft::entry& e = is_last ? entries.back() : entries[rng.below(entries.size())];
  const raft::entry_location at = log->index.at(e.id.index);
  const std::uint64_t data = at.offset + raft::record_header_bytes;
  return byte_span{
      raft::segment_name(at.sequence), is_last ? at.offset : data, data + e.data.size()};
}

}  // namespace

std::optional<raft::scanned_log> scan_cache(const disk& media, disk::with_corruption keeps) {
  const uncounted audit;
  const auto copy = media.copy_of_cache(keeps);
  const auto owner = raft::read_identity(*copy, data_directory).value_or(std::nullopt);
  if (!owner) return std::nullopt;
  auto found = raft::scan_directory(*copy, data_directory, *owner, data_files(*copy));
  if (!found.ok()) return std::nullopt;
  return std::move(found->log);
}

std::string damage_in_cache(const disk& media) {
  if (has_harmful_corruption(media))
    return "a byte of " + media.corrupted_files().begin()->first + " is wrong";
  const uncounted audit;
  const auto copy = media.copy_of_cache(disk::with_corruption::no);
  const auto owner = raft::read_identity(*copy, data_directory).value_or(std::nullopt);
  if (!owner) return "the identity cannot be read";
  const auto found = raft::scan_directory(*copy, data_directory, *owner, data_files(*copy));
  if (!found.ok()) return std::string{found.status().message()};
  return found->snapshots.damaged.empty() ? "" : found->snapshots.damaged.front();
}

std::string corrupt_file(disk& media, corruption_place where, prng& rng, index_t after) {
  const bool is_in_log =
      where == corruption_place::recovered_entry || where == corruption_place::last_record;
  const auto span =
      is_in_log ? place_in_log(media, where, rng, after) : place_in_file(media, where, rng);
  if (!span || span->begin == span->end) return {};
  const std::uint64_t at = rng.between(span->begin, span->end - 1);
  const std::string path = data_path(span->name);
  if (where != corruption_place::any_file || rng.chance(3, 4)) {
    media.corrupt(path, at, std::string(1, static_cast<char>(1U << rng.below(8))));
    return absl::StrCat("a flipped bit in ", path, " at offset ", at);
  }
  const std::uint64_t sector = at / pages::sector_bytes * pages::sector_bytes;
  media.corrupt(
      path,
      sector,
      random_bytes(rng, std::min<std::uint64_t>(pages::sector_bytes, span->end - sector)));
  return absl::StrCat("a garbled sector in ", path, " at offset ", sector);
}

bool has_harmful_corruption(const disk& media) {
  const auto corrupted = media.corrupted_files();
  if (corrupted.empty()) return false;
  const auto log = scan_cache(media, disk::with_corruption::no);
  return std::ranges::any_of(corrupted, [&log](const auto& each) {
    const std::string name = each.first.substr(each.first.rfind('/') + 1);
    if (const auto sequence = raft::sequence_of(name); sequence && log)
      return log->ends.contains(*sequence) && each.second < log->ends.at(*sequence);
    const bool is_draft = name.ends_with(".new") && !name.ends_with(".snapshot.new");
    // The list of format 1 is not read once the log names the members.
    return !is_draft && name != "reserve" && name != raft::end_mark_name && name != "members"
           && !name.ends_with(raft::set_aside_suffix);
  });
}

corruption_at_end undo_corruption_at_end(disk& media) {
  if (media.corrupted_files().empty()) return corruption_at_end::none;
  const auto seen = scan_cache(media, disk::with_corruption::yes);
  const auto intact = scan_cache(media, disk::with_corruption::no);
  if (!seen || !intact || !intact->last_batch) return corruption_at_end::none;
  // A seal holds nothing, so its loss does not count.
  if (seen->next_batch + (intact->is_sealed ? 1 : 0) >= intact->next_batch)
    return corruption_at_end::none;
  const raft::byte_range& last = *intact->last_batch;
  const auto read_last = [&](disk::with_corruption keeps) {
    return read_data_file(*media.copy_of_cache(keeps), raft::segment_name(last.sequence))
        .substr(last.begin, last.end - last.begin);
  };
  const bool is_last_intact =
      read_last(disk::with_corruption::yes) == read_last(disk::with_corruption::no);
  for (std::uint64_t sequence = seen->current; sequence <= last.sequence; ++sequence) {
    media.undo_corruption(
        data_path(raft::segment_name(sequence)), sequence == seen->current ? seen->position : 0);
  }
  if (!intact->is_sealed) return corruption_at_end::unsealed;
  return is_last_intact ? corruption_at_end::seal_is_ignored : corruption_at_end::seal_is_damaged;
}

}  // namespace atomix::sim
