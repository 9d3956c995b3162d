// SPDX-License-Identifier: Apache-2.0
#include "sim/service/damage/log_damage.hpp"

#include "actors/rules/member_notes.hpp"
#include "sim/service/damage/whole_files.hpp"
#include "sim/world/disk/pages.hpp"

#include "instrumentation/probe.hpp"
#include "raft/storage/directory/directory_scan.hpp"
#include "raft/storage/directory/identity.hpp"
#include "raft/storage/log/record.hpp"
#include "raft/storage/log/segment.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

constexpr std::uint64_t sector = pages::sector_bytes;

struct record_place {
  std::string path;
  std::uint64_t offset = 0;
};

std::string path_of(std::uint64_t sequence) {
  return data_path(raft::segment_name(sequence));
}

/// Returns a byte of any entry, or of anything in the last segment before the last batch: its
/// header, votes, or replaced entries.
std::optional<record_place> draw_byte(const raft::scanned_log& log, prng& rng) {
  const raft::byte_range& last = *log.last_batch;
  if (last.begin > 0 && rng.chance(1, 3))
    return record_place{path_of(last.sequence), rng.below(last.begin)};
  const auto proven = [&](const raft::entry_location& at) {
    return at.sequence < last.sequence || at.offset < last.begin;
  };
  index_t end = log.index.start();
  while (end < log.index.last() && proven(log.index.at(end.next())))
    end = end.next();
  const std::uint64_t count = end.value() - log.index.start().value();
  if (count == 0) return std::nullopt;
  const index_t chosen{log.index.start().value() + 1 + rng.below(count)};
  const raft::entry_location at = log.index.at(chosen);
  const raft::entry* const entry = log.recovered.find(chosen);
  const std::size_t bytes = raft::record_bytes(entry == nullptr ? 0 : entry->data.size());
  return record_place{path_of(at.sequence), at.offset + rng.below(bytes)};
}

/// Both sectors are in the last segment, before the last batch. The data of one lands in the other.
std::optional<log_damage> misdirect_write(disk& media, const raft::byte_range& last, prng& rng) {
  const std::uint64_t count = last.begin / sector;
  if (count < 2) return std::nullopt;
  const std::uint64_t meant = rng.below(count) * sector;
  const std::uint64_t met = rng.below(count) * sector;
  const std::string path = path_of(last.sequence);
  const std::string written = media.media_of(path, meant, sector);
  std::string differences = media.media_of(path, met, sector);
  if (written == differences) return std::nullopt;
  std::ranges::transform(differences, written, differences.begin(), std::bit_xor<char>{});
  media.corrupt(path, met, differences);
  media.corrupt(path, meant, written);  // reads as zeros
  return log_damage{
      path, absl::StrCat("the write for offset ", meant, " of ", path, " went to offset ", met)};
}

}  // namespace

std::optional<log_damage> damage_log(disk& media, damage_kind kind, prng rng) {
  const auto log = recover_copy(media);
  if (!log.ok() || !log->last_batch) return std::nullopt;
  const raft::byte_range& last = *log->last_batch;
  const auto hit = draw_byte(*log, rng);
  // The media may still hold a segment that the process has removed.
  if (!hit || !media.facts_of(hit->path) || !media.facts_of(path_of(last.sequence)))
    return std::nullopt;
  const std::uint64_t begin = hit->offset / sector * sector;
  switch (kind) {
    case damage_kind::flipped_bit:
      media.corrupt(hit->path, hit->offset, std::string(1, static_cast<char>(1U << rng.below(8))));
      return log_damage{
          hit->path,
          absl::StrCat("a bit of ", hit->path, " at offset ", hit->offset, " is flipped")};
    case damage_kind::stray_write:
      return misdirect_write(media, last, rng);
    case damage_kind::bad_sector:
      // Only a sector that is not written any more, because a write would make it readable again.
      if (hit->path == path_of(last.sequence) && begin + sector > last.begin) return std::nullopt;
      media.lose_sector(hit->path, begin);
      return log_damage{
          hit->path,
          absl::StrCat("the sector of ", hit->path, " at offset ", begin, " cannot be read")};
  }
  return std::nullopt;
}

absl::StatusOr<raft::scanned_log> recover_copy(const disk& d) {
  const uncounted audit;
  const auto copy = d.copy_of_media();
  raft::scanned_log nothing;
  const std::vector<std::string> names = data_files(*copy);
  if (names.empty()) return nothing;  // the replica has never started
  auto owner = raft::read_identity(*copy, data_directory);
  if (!owner.ok()) return owner.status();
  if (!owner->has_value()) return nothing;  // nothing was promised yet
  // The files of a former identity are being set aside.
  const std::string noted =
      actors::member_notes::owner_of(*copy, data_directory, actors::note::cluster);
  if (!noted.empty() && noted != (*owner)->uuid) return nothing;
  auto found = raft::scan_directory(*copy, data_directory, **owner, names);
  if (!found.ok()) return found.status();
  return std::move(found->log);
}

}  // namespace atomix::sim
