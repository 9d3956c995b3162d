// SPDX-License-Identifier: Apache-2.0
#include "raft/storage/directory/directory_scan.hpp"

#include "raft/storage/damage.hpp"
#include "raft/storage/log/end_mark.hpp"
#include "raft/storage/log/segment.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix::raft {
namespace {

std::string path_of(const std::string& directory, index_t snapshot) {
  return absl::StrCat(directory, "/", snapshot_name(snapshot));
}

/// Takes the snapshot as the newest one if it is intact. A lack of rights or of descriptors is no
/// damage.
absl::Status take_newest(absl::StatusOr<snapshot_facts> facts, found_snapshots& found) {
  if (absl::IsFailedPrecondition(facts.status()) || absl::IsPermissionDenied(facts.status())
      || absl::IsResourceExhausted(facts.status()))
    return facts.status();
  if (facts.ok()) {
    found.newest = std::move(facts->start);
    found.newest_bytes = facts->bytes;
  } else {
    found.damaged.push_back(cause_of_damage(facts.status()));
  }
  return absl::OkStatus();
}

/// The mark is now the only sign of the loss. If a power cut took it back, the next start would use
/// the rest of the log, with an old vote. Errors are ignored: the caller reports the damage anyway.
void keep_end_mark(file_system& files, const std::string& directory) {
  const auto mark = files.open(absl::StrCat(directory, "/", end_mark_name), open_mode::existing);
  if (mark.ok() && (*mark)->sync().ok()) files.sync_directory(directory).IgnoreError();
}

absl::Status end_is_lost(
    const std::string& directory, const scanned_log& log, std::uint64_t written) {
  return damaged(
      absl::Substitute(
          "$0/$1 at offset $2: the log ends before batch $3, but batch $4 had been made durable.",
          directory,
          segment_name(log.current),
          log.position,
          log.next_batch,
          written));
}

/// Sets `had_read_error` if the device has failed for a snapshot, which may yet be intact.
absl::StatusOr<found_snapshots> read_snapshots(
    file_system& files,
    const std::string& directory,
    const std::vector<std::string>& names,
    bool& had_read_error) {
  found_snapshots found;
  for (const index_t index : snapshots_among(names)) {
    const std::string path = path_of(directory, index);
    if (!found.newest.id.index.is_none()) {
      const auto older = snapshot_reader::open(files, path);
      if (older.ok()) found.older = (*older)->start();
      break;
    }
    auto facts = check_snapshot(files, path);
    had_read_error = had_read_error || is_unreadable(as_read_error(facts.status()));
    if (auto s = take_newest(std::move(facts), found); !s.ok()) return s;
  }
  return found;
}

}  // namespace

absl::StatusOr<found_snapshots> find_snapshots(
    file_system& files, const std::string& directory, const std::vector<std::string>& names) {
  bool had_read_error = false;
  return read_snapshots(files, directory, names, had_read_error);
}

absl::StatusOr<scanned_directory> scan_directory(
    file_system& files,
    const std::string& directory,
    const identity& owner,
    const std::vector<std::string>& names) {
  const auto last = last_segment(directory, names, owner.first);
  if (!last.ok()) return last.status();
  // Without this check, segments that are missing at the end of the log would go unnoticed.
  if (*last < owner.segments) {
    return damaged(
        absl::StrCat(
            directory, "/", segment_name(std::max(owner.first, *last + 1)), " is missing."));
  }
  bool had_read_error = false;
  auto snapshots = read_snapshots(files, directory, names, had_read_error);
  if (!snapshots.ok()) return snapshots.status();
  // The mark is read first, because a running member may append meanwhile.
  const bool has_mark = std::ranges::contains(names, end_mark_name);
  const std::uint64_t written = has_mark ? read_end_mark(files, directory, owner.uuid) : 0;
  auto log = scan_log(
      files, directory, owner.uuid, {owner.first, *last, snapshots->newest, snapshots->older.id});
  if (log.ok() && log->next_batch <= written) {
    keep_end_mark(files, directory);
    log = end_is_lost(directory, *log, written);
  }
  if (!log.ok()) {
    // Also report damaged snapshots, which may be why the log is unusable.
    const bool may_pass = had_read_error && absl::IsDataLoss(log.status());
    snapshots->damaged.push_back(
        may_pass ? cause_of_damage(log.status()) : std::string{log.status().message()});
    return as_read_error(
        {may_pass ? absl::StatusCode::kUnavailable : log.status().code(),
         absl::StrJoin(snapshots->damaged, " ")});
  }
  return scanned_directory{*std::move(snapshots), *std::move(log)};
}

absl::StatusOr<scanned_directory> scan_up_to_damage(
    file_system& files,
    const std::string& directory,
    const identity& owner,
    const std::vector<std::string>& names) {
  auto whole = scan_directory(files, directory, owner, names);
  if (!absl::IsDataLoss(whole.status()) && !is_unreadable(whole.status())) return whole;
  auto snapshots = find_snapshots(files, directory, names);
  if (!snapshots.ok()) return snapshots.status();
  scanned_log best;
  best.recovered.start = snapshots->newest;
  // The damage may lie in segments that the snapshot covers, so each segment is tried as the first.
  const auto exists = [&names](std::uint64_t sequence) {
    return std::ranges::binary_search(names, segment_name(sequence));
  };
  for (std::uint64_t first = owner.first; first <= owner.segments || exists(first); ++first) {
    if (!exists(first)) continue;
    std::uint64_t last = first;
    while (exists(last + 1))
      ++last;
    auto log = scan_log(files, directory, owner.uuid, {first, last, snapshots->newest, {}, true});
    if (absl::IsDataLoss(log.status())) break;  // it begins after the snapshot
    if (!log.ok()) return log.status();
    if (log->recovered.entries.size() > best.recovered.entries.size()) best = *std::move(log);
  }
  if (best.recovered.entries.empty() && snapshots->newest.id.index.is_none()) return whole;
  best.damage = cause_of_damage(whole.status());
  return scanned_directory{*std::move(snapshots), std::move(best)};
}

}  // namespace atomix::raft
