// SPDX-License-Identifier: Apache-2.0
/// \file A file of a simulated disk that is open or mapped.
#pragma once

#include "sim/guest/base/kernel_rules.hpp"
#include "sim/guest/base/real_file.hpp"
#include "sim/guest/files/open_file.hpp"
#include "sim/world/disk/disk.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::guest {

/// Each of these ends a sync that has begun. It throws the `call_error` of the disk.
using begun_syncs = std::vector<std::function<void()>>;

/// What the files of one disk share.
struct disk_access {
  sim::disk& direct;         ///< for what takes no time, and where no crash can fall
  raft::file_system& calls;  ///< the same disk, for the work of guests
  const guest_clock& clock;
  const kernel_rules& rules;
  std::uint64_t device = 0;
  begun_syncs* begun = nullptr;  ///< null: a sync ends at once, and covers all of its file
  bool has_failed = false;       ///< the disk has given an error
  bool was_used = false;         ///< for `shared_disk`, which resets it

  /// Like `direct.facts_of`, for a guest that looks at the file.
  [[nodiscard]] std::optional<sim::file_facts> look_up(const std::string& path) {
    was_used = true;
    return direct.facts_of(path);
  }
  /// Throws the `errno` of an error.
  void check(const absl::Status& result);
  /// Begins a sync of a range. `call` makes it on the disk.
  void begin_sync(word begin, word end, std::function<absl::Status()> call);
};

/// A mapped file has an image in real memory. Guests change the image directly; its dirty pages go
/// to the disk at a sync, at a crash, and when the file is no longer used.
class stored_file final : public memory_object, public std::enable_shared_from_this<stored_file> {
 public:
  stored_file(disk_access& disk, const std::string& path, const sim::file_facts& facts);
  ~stored_file() override;

  [[nodiscard]] file_status status() const;
  [[nodiscard]] std::string read(word offset, word size);
  /// Returns how many bytes it has taken.
  [[nodiscard]] word write(word offset, std::string_view bytes);
  void truncate(word size);
  void change(const status_change& what);
  /// Makes all of a mapped file durable, because guests may have seen any change of it.
  void sync_if_mapped();
  /// Moves a file without a name to another disk, where it outlives a crash of its own.
  void move_to(sim::disk& other);
  /// For a file that has outlived a crash of its disk.
  void reopen(const std::string& path);
  void set_links(std::uint64_t count) { links_ = count; }
  [[nodiscard]] std::uint64_t failed_syncs() const { return failed_syncs_; }
  /// As on Linux, each open file is told once that a sync has failed. `told` counts those syncs.
  void sync_for(const std::shared_ptr<std::uint64_t>& told, word begin, word end);
  /// Writes the dirty pages without a file call, because a crash is under way.
  void save_dirty_pages() { write_back(*direct_, 0, never).IgnoreError(); }

  int descriptor() override;
  void expect_writes() override { may_be_dirty_ = true; }
  void sync_range(word begin, word end) override;

 private:
  [[nodiscard]] word size() const { return static_cast<word>(direct_->size().value_or(0)); }
  absl::Status write_back(raft::file& to, word begin, word end);
  void load_image(word begin, word end);

  disk_access& disk_;
  std::unique_ptr<raft::file> direct_;
  std::unique_ptr<raft::file> calls_;
  std::shared_ptr<sim::file_attributes> attributes_;
  std::uint64_t links_;
  std::optional<real_file> image_;
  bool may_be_dirty_ = false;
  std::uint64_t failed_syncs_ = 0;
  absl::Status error_of_rest_;  // it has made the last write short, which ended at `rest_at_`
  word rest_at_ = 0;
};

[[nodiscard]] file_status status_of(const sim::file_facts& facts, std::uint64_t device);
void change_attributes(sim::file_attributes& attributes, const status_change& what);

}  // namespace atomix::guest
