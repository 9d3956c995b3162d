// SPDX-License-Identifier: Apache-2.0
// From a directory to an open log: checks whose it is, sets up a new one, recovers an old one.
#include "raft/storage/directory/setup.hpp"

#include "instrumentation/planted.hpp"
#include "raft/base/check.hpp"
#include "raft/base/permanent_error.hpp"
#include "raft/storage/directory/directory_scan.hpp"
#include "raft/storage/directory/identity.hpp"
#include "raft/storage/directory/members.hpp"
#include "raft/storage/directory/origin.hpp"
#include "raft/storage/log.hpp"
#include "raft/storage/log/recovery.hpp"
#include "raft/storage/log/segment.hpp"
#include "raft/storage/log/segmented_log.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

namespace atomix::raft {
namespace {

constexpr std::uint64_t segment_bytes_min = 4U << 10U;
constexpr std::uint64_t segment_bytes_max = 1U << 30U;
constexpr std::size_t uuid_bytes = 36;

absl::Status check_owner(const log_options& o, const identity& id) {
  if (id.cluster != o.cluster) {
    return permanent(
        absl::FailedPreconditionError(
            absl::Substitute(
                "$0 belongs to cluster \"$1\", not to \"$2\". Name the right data directory, or "
                "the right cluster.",
                o.directory,
                id.cluster,
                o.cluster)));
  }
  if (id.node == o.node) return absl::OkStatus();
  return permanent(
      absl::FailedPreconditionError(
          absl::Substitute(
              "$0 belongs to member \"$1\", not to \"$2\". Name the right data directory: a member "
              "that takes over another's log could vote twice.",
              o.directory,
              id.node,
              o.node)));
}

/// An empty cluster in etcd's directory would look like a move that has lost all keys.
absl::Status check_not_of_etcd(
    file_system& files, const std::string& directory, const std::vector<std::string>& names) {
  const auto is_member_directory = [](const std::vector<std::string>& inside) {
    return std::ranges::contains(inside, "snap") && std::ranges::contains(inside, "wal");
  };
  bool is_of_etcd = is_member_directory(names) || absl::StrContains(directory + "/", "member/snap/")
                    || absl::StrContains(directory + "/", "member/wal/");
  if (std::ranges::contains(names, "member")) {
    const auto inside = files.list(directory + "/member");
    is_of_etcd = is_of_etcd || (inside.ok() && std::ranges::contains(*inside, "snap"));
  }
  if (!is_of_etcd) return absl::OkStatus();
  return permanent(
      absl::FailedPreconditionError(
          absl::StrCat(
              directory,
              " is a data directory of etcd, which a server cannot open. Name an empty directory, "
              "and then copy the keys with `atomix store import etcd --from-etcd URL`.")));
}

/// Returns the directory's identity, and sets the directory up if it is new.
absl::StatusOr<identity> claim(file_system& files, const log_options& o) {
  auto names = files.list(o.directory);
  if (!names.ok()) return names.status();
  auto known = read_identity(files, o.directory);
  if (!known.ok()) return known.status();
  if (!known->has_value()) {
    if (auto s = check_not_of_etcd(files, o.directory, *names); !s.ok()) return s;
    const auto last_file = check_segments_unused(files, o.directory, *names);
    if (!last_file.ok()) return last_file.status();
    auto members = read_members(files, o.directory);
    if (!members.ok()) return members.status();
    // The list of members is written after the identity, so an interrupted set-up cannot have left
    // it.
    if (members->has_value()) {
      return damaged(
          absl::StrCat(
              o.directory, "/identity is missing, although the directory has been in use."));
    }
    if (auto s = check_no_restore_began(files, o.directory); !s.ok()) return s;
    return set_up_directory(files, o, *last_file);
  }
  if (auto status = check_owner(o, **known); !status.ok()) return status;
  return **std::move(known);
}

/// A log of format 1 does not name its members, so they must be the same as at the first start.
absl::Status check_members(
    file_system& files, const log_options& o, const identity& owner, const recovered_state& found) {
  const auto is_configuration = [](const entry& e) {
    return e.kind == entry_kind::configuration;
  };
  const bool says_who =
      !found.start.configured.is_none()
      || std::any_of(found.entries.begin(), found.entries.end(), is_configuration);
  if (owner.made_in != 1) return absl::OkStatus();
  if (says_who) return forget_members(files, o.directory);
  if (o.members.empty()) return absl::OkStatus();
  return keep_members(files, o.directory, o.members, o.level == durability::disk);
}

/// Lists the files that a snapshot has made obsolete, and those left by an interrupted write.
std::vector<std::string> leftovers_among(
    const std::vector<std::string>& names, const identity& owner, index_t older_snapshot) {
  std::vector<std::string> found;
  for (const std::string& name : names) {
    const auto sequence = sequence_of(name);
    if ((sequence && *sequence < owner.first) || name.ends_with(".snapshot.new"))
      found.push_back(name);
  }
  for (const index_t index : snapshots_among(names))
    if (index < older_snapshot) found.push_back(snapshot_name(index));
  return found;
}

absl::Status remove_leftovers(
    file_system& files, const log_options& o, const std::vector<std::string>& leftovers) {
  // The last process may have ended between the rename that made them needless and its sync.
  const bool needs_sync = !leftovers.empty() && o.level == durability::disk;
  if (needs_sync && !planted(bug::removal_before_directory_sync)) {
    if (auto s = files.sync_directory(o.directory); !s.ok()) return s;
  }
  for (const std::string& name : leftovers)
    if (auto s = files.remove(absl::StrCat(o.directory, "/", name)); !s.ok()) return s;
  return absl::OkStatus();
}

void describe_repairs(
    const std::string& directory, const scanned_log& scanned, std::vector<std::string>& notes) {
  for (const byte_range& torn : scanned.torn) {
    notes.push_back(
        absl::Substitute(
            "$0/$1: cut $2 bytes at offset $3, left by a write that was interrupted before "
            "anything was promised.",
            directory,
            segment_name(torn.sequence),
            torn.end - torn.begin,
            torn.begin));
  }
}

}  // namespace

absl::Status check_log_options(const log_options& o) {
  if (o.directory.empty()) return absl::InvalidArgumentError("The data directory has no name.");
  if (o.segment_bytes < segment_bytes_min || o.segment_bytes > segment_bytes_max) {
    return permanent(
        absl::InvalidArgumentError(
            absl::StrCat(
                "A log segment of ", o.segment_bytes, " bytes is outside [4 KiB, 1 GiB].")));
  }
  std::vector<std::string> names = o.members;
  names.insert(names.end(), {o.cluster, o.node});
  for (const std::string& name : names) {
    if (!name.contains('\n')) continue;
    return permanent(
        absl::InvalidArgumentError("A cluster's or member's name cannot contain a line break."));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::uint64_t> check_segments_unused(
    file_system& files, const std::string& directory, const std::vector<std::string>& names) {
  auto last = last_segment(directory, names);
  // Only the identity says where a log begins that was cut.
  if (!last.ok())
    return damaged(directory + "/identity is missing, although the directory has been in use.");
  for (std::uint64_t sequence = *last; sequence >= 1; --sequence) {
    const std::string path = absl::StrCat(directory, "/", segment_name(sequence));
    auto opened = files.open(path, open_mode::existing);
    if (!opened.ok()) return opened.status();
    auto head = (*opened)->read(0, segment_header_bytes);
    if (!head.ok()) return head.status();
    if (head->find_first_not_of('\0') == std::string::npos) continue;
    return damaged(
        absl::Substitute(
            "$0 holds records, but the file that says whose they are, $1/identity, is missing.",
            path,
            directory));
  }
  return last;
}

absl::StatusOr<identity> set_up_directory(
    file_system& files, const log_options& o, std::uint64_t last_file) {
  if (o.fresh_uuid.size() != uuid_bytes) {
    return absl::InvalidArgumentError("A new data directory needs a UUID of 36 characters.");
  }
  const bool durable = o.level == durability::disk;
  // The directory's own name may be new. A parent that does not allow a sync was not changed by us.
  absl::Status named = durable ? files.sync_directory(o.directory + "/..") : absl::OkStatus();
  const bool is_unsupported =
      absl::StrContains(named.message(), std::generic_category().message(EINVAL));
  if (!named.ok() && !absl::IsPermissionDenied(named) && !is_unsupported) return named;
  for (std::uint64_t sequence = last_file; sequence >= 1; --sequence) {
    if (auto s = files.remove(absl::StrCat(o.directory, "/", segment_name(sequence))); !s.ok())
      return s;
  }
  auto first = create_segment(files, o.directory, 1, fill_ahead_bytes(o.segment_bytes), durable);
  if (!first.ok()) return first.status();
  identity id;
  id.cluster = o.cluster;
  id.node = o.node;
  id.uuid = o.fresh_uuid;
  id.format = id.made_in = o.fresh_format;
  if (auto s = write_identity(files, o.directory, id, durable); !s.ok()) return s;
  return id;
}

absl::StatusOr<std::unique_ptr<log>> log::open(
    file_system& files, const log_options& options, opened_log& found) {
  if (auto s = check_log_options(options); !s.ok()) return s;
  if (auto s = files.make_directory(options.directory); !s.ok()) return s;
  auto lock = files.lock(options.directory);
  if (!lock.ok()) return lock.status();
  auto claimed = claim(files, options);
  if (!claimed.ok()) return claimed.status();
  identity& owner = *claimed;
  const auto names = files.list(options.directory);
  if (!names.ok()) return names.status();
  auto contents = scan_directory(files, options.directory, owner, *names);
  if (!contents.ok()) return contents.status();
  if (auto s = check_origin(files, options.directory, contents->snapshots); !s.ok()) return s;

  const bool durable = options.level == durability::disk;
  scanned_log* const scanned = &contents->log;
  const auto leftovers = leftovers_among(*names, owner, contents->snapshots.older.id.index);
  if (auto s = remove_leftovers(files, options, leftovers); !s.ok()) return s;
  if (auto s = check_members(files, options, owner, scanned->recovered); !s.ok()) return s;
  if (auto s = settle_log(files, options.directory, *scanned, durable); !s.ok()) return s;

  segmented_log::parts parts;
  auto current = open_segment(files, options.directory, scanned->current);
  if (!current.ok()) return current.status();
  parts.current = *std::move(current);
  if (scanned->last_file > scanned->current) {
    auto prepared = open_segment(files, options.directory, scanned->last_file);
    if (!prepared.ok()) return prepared.status();
    parts.prepared = *std::move(prepared);
  }
  found.uuid = owner.uuid;
  found.made_in = owner.made_in;
  found.mapped = std::move(scanned->mapped);
  found.has_damaged_snapshot = !contents->snapshots.damaged.empty();
  found.notes = std::move(contents->snapshots.damaged);
  found.snapshot_bytes = contents->snapshots.newest_bytes;
  found.older_snapshot = contents->snapshots.older.id;
  describe_repairs(options.directory, *scanned, found.notes);
  found.recovered = std::move(scanned->recovered);
  parts.lock = *std::move(lock);
  parts.owner = std::move(owner);
  parts.scanned = std::move(*scanned);
  // The hard state is needed for headers of segments to come as well.
  parts.scanned.recovered.state = found.recovered.state;
  auto made = std::make_unique<segmented_log>(files, options, std::move(parts));
  if (made->is_outdated()) {
    save_batch restart;
    restart.begins_behind = found.recovered.start.id.index;
    if (auto s = made->append({&restart, 1}); !s.ok()) return s;
  }
  return made;
}

absl::StatusOr<std::string> verify_log(file_system& files, const std::string& directory) {
  auto names = files.list(directory);
  if (!names.ok()) return names.status();
  auto id = read_identity(files, directory);
  if (!id.ok()) return id.status();
  if (!id->has_value()) {
    if (auto s = check_no_restore_began(files, directory); !s.ok()) return s;
    return absl::NotFoundError(
        absl::StrCat(
            directory,
            " holds no log: the file identity is missing. Name a member's data directory."));
  }
  if (const auto members = read_members(files, directory); !members.ok()) return members.status();
  const auto contents = scan_directory(files, directory, **id, *names);
  if (!contents.ok()) return contents.status();
  if (auto s = check_origin(files, directory, contents->snapshots); !s.ok()) return s;
  const scanned_log* const scanned = &contents->log;
  if (!contents->snapshots.damaged.empty())
    return absl::DataLossError(contents->snapshots.damaged.front());
  if (!scanned->torn.empty()) {
    const byte_range& torn = scanned->torn.front();
    return absl::DataLossError(
        absl::Substitute(
            "$0/$1 at offset $2: the last write is incomplete. If the member was stopped by a "
            "power cut this is normal, and it repairs itself when the member starts.",
            directory,
            segment_name(torn.sequence),
            torn.begin));
  }
  const recovered_state& r = scanned->recovered;
  const log_start& snapshot = r.start;
  const term_t last_term = r.entries.empty() ? snapshot.id.term : r.entries.back().id.term;
  return absl::StrCat(
      "The log is intact: cluster ",
      (*id)->cluster,
      ", member ",
      (*id)->node,
      ", ",
      scanned->index.last().value() - scanned->index.start().value(),
      " entries in ",
      scanned->current - (*id)->first + 1,
      " segments, last term ",
      last_term.value(),
      ", current term ",
      r.state.term.value(),
      ", vote ",
      r.state.vote.is_none() ? std::string("none") : absl::StrCat(r.state.vote.value()),
      snapshot.id.index.is_none() ? std::string(".")
                                  : absl::Substitute(
                                        ". A snapshot of $0 bytes stands for the entries up to $1.",
                                        contents->snapshots.newest_bytes,
                                        snapshot.id.index.value()));
}

}  // namespace atomix::raft
