// SPDX-License-Identifier: Apache-2.0
#include "sim/service/damage/file_loss.hpp"

#include "sim/service/damage/file_corruption.hpp"
#include "sim/service/damage/log_damage.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "raft/base/zeros.hpp"
#include "raft/storage/log/segment.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/functional/function_ref.h>
#include <absl/strings/str_cat.h>

#include <vector>

namespace atomix::sim {
namespace {

// Small files are many, so the newest snapshot and the segments each get a third of the draws.
std::string draw_file(std::vector<std::string> names, prng& rng) {
  const std::vector<index_t> snapshots = raft::snapshots_among(names);
  const std::uint64_t kind = rng.below(3);
  if (kind == 0 && !snapshots.empty()) return raft::snapshot_name(snapshots.front());
  if (kind != 2)
    std::erase_if(names, [](const std::string& name) { return !raft::sequence_of(name); });
  return names.empty() ? "" : names[rng.below(names.size())];
}

// Otherwise a crash could undo the loss. Another fault may have planned that one sync fails.
void make_durable(disk& media, absl::FunctionRef<absl::Status()> sync) {
  if (!sync().ok()) sync().IgnoreError();
  media.complete_syncs();
}

}  // namespace

std::optional<file_loss> lose_file(disk& media, bool is_log_closed, prng& rng) {
  const std::string name = draw_file(data_files(media), rng);
  const auto log = scan_cache(media, disk::with_corruption::no);
  if (name.empty() || !log || !log->last_batch) return std::nullopt;
  const std::string path = data_path(name);
  const std::size_t used = size_without_zeros(read_data_file(media, name));
  const bool has_last_records = raft::sequence_of(name) == log->last_batch->sequence;
  media.note_alteration(path);
  if (used == 0 || (has_last_records && !is_log_closed) || rng.chance(1, 2)) {
    media.remove(path).IgnoreError();
    make_durable(media, [&media] { return media.sync_directory(data_directory); });
    return file_loss{path, "loses the file " + path};
  }
  const std::uint64_t size = rng.below(used);
  if (const auto file = media.open(path, raft::open_mode::existing); file.ok()) {
    (*file)->truncate(size).IgnoreError();
    make_durable(media, [&file] { return (*file)->sync(); });
  }
  return file_loss{path, absl::StrCat("has ", path, " truncated to ", size, " bytes")};
}

}  // namespace atomix::sim
