// SPDX-License-Identifier: Apache-2.0
/// \file A file of a simulated disk that is open or mapped.
#pragma once

#include "sim/guest/base/real_file.hpp"
#include "sim/guest/files/open_file.hpp"
#include "sim/world/disk/disk.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace atomix::guest {

/// What the files of one disk share.
struct disk_access {
  sim::disk& direct;         ///< for what takes no time, and where no crash can fall
  raft::file_system& calls;  ///< the same disk, for the work of guests
  const guest_clock& clock;
  std::uint64_t device = 0;
  bool has_failed = false;  ///< the disk has given an error

  /// Throws the `errno` of an error.
  void check(const absl::Status& result);
};

/// A mapped file has an image in real memory. Guests change the image directly; its dirty pages go
/// to the disk at a sync, at a crash, and when the file is no longer used.
class stored_file final : public memory_object {
 public:
  stored_file(disk_access& disk, const std::string& path, const sim::file_facts& facts);
  ~stored_file() override;

  [[nodiscard]] file_status status() const;
  [[nodiscard]] std::string read(word offset, word size);
  void write(word offset, std::string_view bytes);
  void truncate(word size);
  void change(const status_change& what);
  void set_links(std::uint64_t count) { links_ = count; }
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
};

[[nodiscard]] file_status status_of(const sim::file_facts& facts, std::uint64_t device);
void change_attributes(sim::file_attributes& attributes, const status_change& what);

}  // namespace atomix::guest
