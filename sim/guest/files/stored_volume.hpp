// SPDX-License-Identifier: Apache-2.0
/// \file The files of a simulated disk. Rights, times and the targets of links are durable with
/// their names.
#pragma once

#include "sim/guest/files/stored_file.hpp"
#include "sim/guest/files/volume.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

/// Gets the old and the new path on the disk. Returns whether a process is in that directory.
using rename_follower = std::function<bool(const std::string&, const std::string&)>;

/// The files of one disk that are open or mapped. All volumes on that disk share them.
struct stored_disk {
  disk_access access;
  std::map<std::uint64_t, std::weak_ptr<stored_file>> in_use = {};   ///< by inode number
  std::vector<std::weak_ptr<const rename_follower>> followers = {};  ///< of its volumes
};

/// Where a volume lies, if its paths are not those of its disk.
struct volume_place {
  std::string top;        ///< as guests see it
  std::string directory;  ///< on the disk
  bool is_writable = true;
  /// Is told of the renames in other volumes on the disk. May be null.
  std::shared_ptr<const rename_follower> follower = {};
};

class stored_volume final : public volume {
 public:
  explicit stored_volume(const disk_access& disk)
      : stored_volume(std::make_shared<stored_disk>(disk), {}) {}
  stored_volume(std::shared_ptr<stored_disk> disk, volume_place place);

  std::optional<file_status> status(const std::string& path) override;
  std::string link_target(const std::string& path) override;
  std::vector<std::string> list(const std::string& directory) override;
  std::shared_ptr<open_file> open(const std::string& path, int flags) override;

  [[nodiscard]] bool is_writable() const override { return place_.is_writable; }
  [[nodiscard]] sim::disk* stored_on() const override { return &disk_.direct; }
  void create(const std::string& path, const new_file& made) override;
  void remove(const std::string& path) override;
  void rename(const std::string& from, const std::string& to) override;
  void link(const std::string& existing, const std::string& added) override;
  void change(const std::string& path, const status_change& what) override;
  void sync_directory(const std::shared_ptr<const std::string>& directory) override;
  [[nodiscard]] std::uint64_t order_of_names() const override { return disk_.rules.order_of_names; }

  /// Returns null if there is no such file.
  [[nodiscard]] std::shared_ptr<sim::file_attributes> attributes_of(const std::string& path);
  /// Makes a durable file, or a directory if there is no `content`. That takes no time, and no
  /// crash falls into it.
  void install(
      const std::string& path,
      sim::file_attributes attributes,
      const std::optional<std::string>& content);
  /// See `stored_file::save_dirty_pages`.
  void save_dirty_pages();
  [[nodiscard]] bool has_failed() const { return disk_.has_failed; }

 private:
  [[nodiscard]] std::string on_disk(const std::string& path) const {
    return place_.directory + path.substr(place_.top.size());
  }
  [[nodiscard]] sim::file_facts facts_of(const std::string& path);
  /// Notes that the name is about to change: whatever has it now gets `more_links`.
  void before_change(const std::string& path, int more_links);

  std::shared_ptr<stored_disk> files_;
  disk_access& disk_ = files_->access;
  volume_place place_;
};

}  // namespace atomix::guest
