// SPDX-License-Identifier: Apache-2.0
#include "sim/service/damage/snapshot_trials.hpp"

#include "sim/service/damage/log_damage.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "instrumentation/constant.hpp"
#include "raft/base/crc32c.hpp"
#include "raft/storage/directory/restored_directory.hpp"
#include "raft/storage/files/little_endian.hpp"
#include "raft/storage/files/text_file.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"
#include "raft/storage/snapshots/snapshot_layout.hpp"
#include "raft/storage/snapshots/snapshot_stream.hpp"

#include <absl/strings/str_cat.h>

#include <string_view>

namespace atomix::sim {
namespace {

namespace layout = raft::snapshot_layout;

constexpr raft::entry_id tried_entry{term_t{3}, index_t{70}};

std::string tried_name() {
  return raft::snapshot_name(tried_entry.index);
}

bool has_parts(disk& media, const std::vector<std::string>& parts) {
  const auto reader = raft::snapshot_reader::open(media, data_path(tried_name()));
  if (!reader.ok() || (*reader)->start() != snapshot_start(tried_entry)) return false;
  for (const std::string& part : parts)
    if (const auto read = (*reader)->next(); !read.ok() || *read != part) return false;
  const auto end = (*reader)->next();
  return end.ok() && !end->has_value();
}

/// Checks the bytes in pieces of random sizes, as a client does that saves a backup.
bool passes_stream_check(std::string_view bytes, prng& rng) {
  raft::snapshot_stream_check check;
  for (const std::size_t most = bytes.size() / 4 + 1; !bytes.empty();) {
    const std::string_view piece = bytes.substr(0, rng.between(1, most));
    if (!check.add(piece).ok()) return false;
    bytes.remove_prefix(piece.size());
  }
  return check.finish().ok() && check.index() == tried_entry.index;
}

std::string damage_snapshot_bytes(std::string& bytes, prng& rng) {
  constexpr std::size_t block = layout::header_bytes + layout::block_data_bytes;
  const std::uint64_t kind = rng.below(bytes.size() > 2 * block ? 6 : 4);
  if (kind < 2) return alter_bytes(bytes, bytes.size(), rng);
  if (kind == 2) bytes.resize(rng.below(bytes.size()));
  if (kind == 3) bytes += '\0';
  if (kind == 4) bytes.resize(layout::header_bytes + block);
  if (kind == 5) bytes.erase(layout::header_bytes + block, block);
  return absl::StrCat("a wrong size of ", bytes.size(), " bytes");
}

/// Raises the version or the codec of a one-block file, as a newer version would write it.
std::string of_newer_program(std::string bytes, prng& rng) {
  bytes[rng.chance(1, 2) ? layout::magic.size() : layout::header_bytes + layout::at_codec] = 2;
  const std::string_view all = bytes;
  const std::uint32_t crc = crc32c(
      all.substr(layout::header_bytes + layout::at_block_size),
      crc32c(all.substr(0, layout::header_bytes)));
  raft::put(bytes.data() + layout::header_bytes, crc);
  return bytes;
}

/// Returns what is wrong with a restored directory; empty if it is refused or has the snapshot.
std::string check_restored(const disk& media, const raft::log_options& options) {
  raft::opened_log found;
  const absl::Status opened = raft::log::open(*media.copy_of_media(), options, found).status();
  if (absl::IsDataLoss(opened) || found.recovered.start == snapshot_start(tried_entry)) return {};
  return "a start without the restored snapshot ends with " + opened.ToString();
}

}  // namespace

raft::log_start snapshot_start(raft::entry_id last) {
  raft::log_start start{last, log_time{last.index.value() + 1'000}, index_t{1}, {}};
  start.members.voters = {node_id{1}, node_id{last.index.value() + 1}};
  return start;
}

absl::Status write_snapshot(
    disk& media, const raft::log_start& start, const std::vector<std::string>& parts) {
  const std::string draft = data_path("taken.snapshot.new");
  const auto writer = raft::snapshot_writer::create(media, draft, start, true);
  if (!writer.ok()) return writer.status();
  for (const std::string& part : parts)
    if (auto s = (*writer)->add(part); !s.ok()) return s;
  if (auto s = (*writer)->finish(); !s.ok()) return s;
  const std::string path = data_path(raft::snapshot_name(start.id.index));
  return raft::put_in_place(media, data_directory, draft, path, true);
}

std::string try_snapshot_file(prng rng, bool is_large) {
  std::vector<std::string> parts{""};
  parts.push_back(random_bytes(rng, is_large ? 2 * layout::block_data_bytes : 700));
  parts.push_back(random_bytes(rng, rng.below(40)));
  disk written{rng.fork()};
  absl::Status done = written.make_directory(data_directory);
  done.Update(written.sync_directory("/"));
  done.Update(write_snapshot(written, snapshot_start(tried_entry), parts));
  written.complete_syncs();
  const auto media = written.copy_of_media();
  if (!done.ok() || !has_parts(*media, parts)) return "a snapshot lacks what was written to it";
  const std::string intact = read_data_file(*media, tried_name());
  if (!passes_stream_check(intact, rng)) return "an intact snapshot is refused as a backup";
  const auto check = [&](const std::string& bytes) {
    write_data_file(*media, tried_name(), bytes);
    return raft::check_snapshot(*media, data_path(tried_name())).status();
  };
  for (int trials = 0; trials < 4; ++trials) {
    std::string bytes = intact;
    const std::string how = damage_snapshot_bytes(bytes, rng);
    if (bytes != intact && (!absl::IsDataLoss(check(bytes)) || passes_stream_check(bytes, rng)))
      return "a snapshot is not refused as damaged, although it has " + how;
  }
  const bool has_one_block =
      intact.size() < drawn(constant::snapshot_block_bytes, layout::block_data_bytes);
  if (!has_one_block || absl::IsFailedPrecondition(check(of_newer_program(intact, rng)))) return {};
  return "a snapshot of a newer program is not refused as such";
}

std::string try_restore(prng rng, raft::log_options options) {
  options.fresh_format = 2;
  disk media{rng.fork()};
  const auto restore = [&options](disk& to) {
    return raft::restore_directory(to, options, tried_entry.index, [&to] {
      return write_snapshot(to, snapshot_start(tried_entry), {});
    });
  };
  if (auto s = restore(media); !s.ok()) return "it fails: " + s.ToString();
  for (int trials = 0; trials < 3; ++trials) {
    const auto left = media.copy_after_crash(rng.fork());
    if (data_files(*left).empty()) continue;
    if (std::string problem = check_restored(*left, options); !problem.empty()) return problem;
    const bool is_complete = !read_data_file(*left, "identity").empty();
    if (restore(*left).ok() == is_complete) {
      return is_complete ? "it replaces a complete one"
                         : "it cannot be repeated after a power loss";
    }
  }
  media.complete_syncs();
  raft::opened_log found;
  if (const auto opened = raft::log::open(*media.copy_of_media(), options, found).status();
      !opened.ok())
    return "its directory does not start: " + opened.ToString();
  if (rng.chance(1, 2)) media.overwrite(data_path("origin"), 30, "?");
  media.overwrite(data_path(tried_name()), 0, "?");
  return check_restored(media, options);
}

}  // namespace atomix::sim
