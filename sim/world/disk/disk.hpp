// SPDX-License-Identifier: Apache-2.0
/// \file The disk of one simulated host, with the page cache in front of it. It outlives the
/// processes that use it, and forgets in a power cut what was not synced.
#pragma once

#include "sim/world/disk/sync_scope.hpp"

#include "raft/base/prng.hpp"
#include "raft/storage/file_system.hpp"

#include <absl/status/status.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace atomix::sim {

namespace disk_parts {
struct inode;
class mappings;
struct place;
class write_back;
}  // namespace disk_parts

/// Statistics of a disk since it was made.
struct disk_counts {
  std::uint64_t writes = 0;
  std::uint64_t bytes = 0;  ///< written
  std::uint64_t syncs = 0;
  std::uint64_t failed_writes = 0;
  std::uint64_t failed_syncs = 0;
  std::uint64_t pages_lost = 0;  ///< in power cuts; they revert to their synced content
  std::uint64_t pages_torn = 0;  ///< in power cuts; they mix old and new sectors
  std::uint64_t cut_off = 0;     ///< operations in flight that the end of the process cancelled
  std::uint64_t reads_refused = 0;
};

/// What a power cut may do to changes that were not synced.
enum class disk_model : std::uint8_t {
  /// The weakest that POSIX allows. Each change of a name is kept or lost by itself. Each page is
  /// kept, lost or torn at 512-byte borders, and a file has any size between its old and its new
  /// one.
  posix,
  /// Like ext4 with its default options. Changes of names and sizes are kept in order, and a sync
  /// also commits earlier ones. Appended bytes are never garbage. A file that replaces another by a
  /// rename keeps its data. Overwritten pages fare as with `posix`.
  ext4,
};

/// What guests keep beside the content of a file or directory. A power cut does not change it.
struct file_attributes {
  std::uint64_t number = 0;  ///< of the inode
  std::optional<std::uint32_t> rights = {};
  std::optional<std::int64_t> modified_ns = {};
  std::string target = {};  ///< of a symbolic link
  std::optional<std::uint32_t> user = {};
  std::optional<std::uint32_t> group = {};
  /// For a directory of an overlay: the read-only directory whose entries it shows too, and those
  /// of them that were copied to this disk, and so no longer count.
  std::string lower = {};
  std::set<std::string> copied = {};
};

struct file_facts {
  bool is_directory = false;
  std::uint64_t size = 0;
  std::uint64_t links = 0;
  std::shared_ptr<file_attributes> attributes;
};

/// A file system in memory. Owned by the simulator's one thread. Relative paths begin at its root.
///
/// Writes go to the cache, in order. What a process does between two `complete_syncs` is work in
/// flight: `crash` cuts it at a random point. Syncs before the cut took effect; the model decides
/// the fate of other changes before the cut; what comes after the cut never happened. After a
/// failed sync the pages it concerned look clean: no later sync makes them durable unless they are
/// written again.
class disk final : public raft::file_system {
 public:
  explicit disk(prng rng, disk_model model = disk_model::posix);
  ~disk() override;

  /// Makes all syncs so far durable, because the virtual time of their jobs has passed.
  void complete_syncs();
  /// Power cut. Open files and locks of the process die: every later call on them is refused and
  /// changes nothing. The next process finds what the media hold.
  void crash();
  /// The process dies, the kernel lives: all that was written stays readable, open files and locks
  /// die. What was not synced is still lost in a later `crash`.
  void kill();
  /// Does what ext4 does every five seconds. Other models ignore it.
  void commit_journal();
  /// What the last `crash` has changed for processes: one sentence for each path.
  [[nodiscard]] const std::vector<std::string>& last_loss() const { return last_loss_; }
  /// Describes the last `count` operations in flight, as in "write /data/1.log, sync /data/1.log".
  [[nodiscard]] std::string describe_work(std::size_t count) const;
  [[nodiscard]] std::size_t operations_in_flight() const;

  /// A number that grows with each change.
  [[nodiscard]] std::uint64_t last_change() const;
  /// Limits what the next sync covers, for a caller that began it earlier or syncs only a range.
  void limit_next_sync(const sync_scope& scope) { next_sync_ = scope; }
  /// From now on a write that fails stops at the border of a page, and the last page of a file
  /// can be filled also on a full disk, as on Linux.
  void cut_writes_at_pages() { cuts_at_pages_ = true; }

  /// Lets `after` syncs (of files or directories) pass, then fails one with `error`.
  void fail_next_sync(absl::Status error, std::size_t after = 0);
  /// Lets `after` writes pass, then fails one with `error`; a random part of it may be written.
  void fail_next_write(absl::Status error, std::size_t after = 0);
  /// Fails all reads of the paths that `which` selects; null: none. Their bytes stay intact, and a
  /// copy of the disk can read them.
  void fail_reads(std::function<bool(const std::string&)> which) { unreadable_ = std::move(which); }
  [[nodiscard]] bool fails_reads() const { return unreadable_ != nullptr; }
  /// Limits the total size of all files. Writes beyond it fail with resource_exhausted.
  void space_bytes(std::uint64_t limit) { space_bytes_ = limit; }
  /// Like `space_bytes`, but `space` also reports the size.
  void set_size(std::uint64_t bytes) { size_ = space_bytes_ = bytes; }
  [[nodiscard]] std::uint64_t used_bytes() const;
  [[nodiscard]] std::uint64_t free_bytes() const {
    return space_bytes_ - std::min(space_bytes_, used_bytes());
  }
  /// Returns a disk that holds only what is certain to survive: all that was synced.
  [[nodiscard]] std::unique_ptr<disk> copy_of_media() const;
  /// A number that changes whenever the result of `copy_of_media` would.
  [[nodiscard]] std::uint64_t media_version() const { return media_version_; }
  /// Returns a disk that holds what `crash` could leave of this one now.
  [[nodiscard]] std::unique_ptr<disk> copy_after_crash(prng rng) const;
  /// Returns a disk with the same files, synced or not, but without this one's faults.
  [[nodiscard]] std::unique_ptr<disk> clone(prng rng) const;
  /// Replaces all files by those of `other`, and ends the process. Faults and counts stay.
  void take_files_of(disk& other);
  /// Whether the file has writes that no sync has covered. False if there is no such file.
  [[nodiscard]] bool is_dirty(const std::string& path) const;
  /// Whether the media hold a file of that name.
  [[nodiscard]] bool has_durable(const std::string& path) const;
  /// Reads the durable bytes of a file. Requires: the file's name is durable.
  [[nodiscard]] std::string media_of(
      const std::string& path, std::uint64_t offset, std::size_t size) const;
  /// Corrupts bytes, on the media and in the cache.
  /// Requires: the file's name is durable, and no write to these bytes is in flight.
  void overwrite(const std::string& path, std::uint64_t offset, std::string_view bytes);
  /// Records that a fault has changed this file. `overwrite`, `corrupt` and a read that
  /// `fail_reads` refuses call it.
  void note_alteration(const std::string& path) { altered_.push_back(path); }
  /// The path of each such change, on this disk or on the one that it is a copy of.
  [[nodiscard]] const std::vector<std::string>& alterations() const { return altered_; }
  [[nodiscard]] bool was_altered() const { return !altered_.empty(); }
  [[nodiscard]] bool was_overwritten() const { return was_overwritten_; }

  // Corruption. Unlike `overwrite`, it leaves the intact bytes to the checks.
  enum class with_corruption : std::uint8_t { no, yes };
  /// From `offset` on, bytes read as their exclusive or with `masks`, until they are written again.
  /// Mappings change too. A copy of the media has the intact bytes.
  void corrupt(const std::string& path, std::uint64_t offset, std::string_view masks);
  void undo_corruption(const std::string& path, std::uint64_t from);
  /// The paths of the files with corruption or an unreadable sector, each with the first such
  /// offset.
  [[nodiscard]] std::map<std::string, std::uint64_t> corrupted_files() const;
  /// Returns a disk that holds what processes see now.
  [[nodiscard]] std::unique_ptr<disk> copy_of_cache(with_corruption keeps) const;
  /// From now on, the results of `read_shared` are mappings.
  void allow_mappings() { has_mappings_ = true; }
  [[nodiscard]] bool is_mapped() const;
  /// If `bytes` are a part of a mapping, returns them as they were written; otherwise `bytes`.
  [[nodiscard]] shared_bytes without_corruption(const shared_bytes& bytes) const;

  /// Makes the sector at `offset` unreadable until `find_sectors`, also under a new name of its
  /// file. It stays readable in a copy of the media.
  void lose_sector(const std::string& path, std::uint64_t offset);
  void find_sectors() { lost_.clear(); }
  /// From now on a lock is held on the file `lock` in its directory, as on a real disk.
  void use_lock_files() { has_lock_files_ = true; }
  /// Cancels the planned faults that have not happened yet, and lifts the limit on space.
  void forget_faults();
  [[nodiscard]] const disk_counts& counts() const { return counts_; }

  // Names and directories are in disk_names.cpp.
  /// Returns nothing if there is no such name. Requires: the path has no "." and no "..".
  [[nodiscard]] std::optional<file_facts> facts_of(const std::string& path);
  /// The next file or directory that is made gets these, in the same operation.
  void set_next_attributes(file_attributes next) {
    next_attributes_ = std::make_shared<file_attributes>(std::move(next));
  }
  absl::StatusOr<std::unique_ptr<raft::file>> open(
      const std::string& path, raft::open_mode mode) override;
  absl::Status rename(const std::string& from, const std::string& to) override;
  absl::Status link(const std::string& existing, const std::string& added) override;
  absl::Status remove(const std::string& path) override;
  absl::Status remove_directory(const std::string& directory) override;
  absl::StatusOr<std::vector<std::string>> list(const std::string& directory) override;
  absl::Status make_directory(const std::string& directory) override;
  absl::Status sync_directory(const std::string& directory) override;
  absl::StatusOr<std::unique_ptr<raft::directory_lock>> lock(const std::string& directory) override;
  std::optional<raft::disk_space> space(const std::string& directory) override;
  absl::StatusOr<raft::file_id> identify(const std::string& path) override;

 private:
  class open_file;
  class held_lock;
  using inode = disk_parts::inode;
  using inode_ref = std::shared_ptr<inode>;
  using place = disk_parts::place;

  /// A fault that is due after some calls.
  struct planned_fault {
    absl::Status error;
    std::size_t after = 0;
    /// The error if this call is the one to fail.
    [[nodiscard]] absl::Status due();
  };

  absl::StatusOr<std::string> read(
      const inode_ref& source, const std::string& path, std::uint64_t offset, std::size_t size);
  absl::Status write(const inode_ref& target, std::uint64_t offset, std::string_view data);
  absl::Status sync(const inode_ref& target);
  [[nodiscard]] std::unique_ptr<raft::file> handle_of(inode_ref file, std::string path);
  void count_growth(const inode& file, std::uint64_t size_before);
  void end_process();
  void add_name(const place& at, const inode_ref& target);
  void drop_name(const place& at);
  void forget_link(const inode_ref& file);
  [[nodiscard]] std::unique_ptr<disk> another_with(inode_ref root) const;

  prng rng_;      // decides how much of a failing write is written
  prng crashes_;  // seeds a generator for each crash
  disk_counts counts_;
  std::vector<std::string> altered_;
  bool was_overwritten_ = false;
  bool has_mappings_ = false;
  bool has_lock_files_ = false;
  bool cuts_at_pages_ = false;
  sync_scope next_sync_;
  std::uint64_t media_version_ = 0;
  std::uint64_t life_ = 0;  // identifies the process that may use open files
  std::uint64_t space_bytes_ = ~std::uint64_t{0};
  std::uint64_t size_ = 0;  // 0: not known
  planned_fault sync_fault_;
  planned_fault write_fault_;
  std::function<bool(const std::string&)> unreadable_;
  std::map<std::string, std::set<std::uint64_t>> lost_;  // offsets of unreadable sectors, by path
  // The directory locks of the current process.
  std::shared_ptr<std::set<std::string>> locks_ = std::make_shared<std::set<std::string>>();
  inode_ref root_;
  std::unique_ptr<disk_parts::write_back> changes_;
  std::unique_ptr<disk_parts::mappings> mappings_;
  std::shared_ptr<file_attributes> next_attributes_;
  std::uint64_t last_inode_number_ = 0;
  std::uint64_t named_bytes_ = 0;   // the sizes of all files that have a name
  std::vector<inode_ref> removed_;  // files without a name that were open at their removal
  std::vector<std::string> last_loss_;
};

}  // namespace atomix::sim
