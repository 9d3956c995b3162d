// SPDX-License-Identifier: Apache-2.0
/// \file Read-only files that guests can change: the changes go to a simulated disk.
///
/// Before a name changes, its file is copied to the disk, durably. From then on only the disk
/// counts for that name. So a power cut treats each change as on any other volume, and never brings
/// back an older file.
#pragma once

#include "sim/guest/files/stored_volume.hpp"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

class overlay_volume final : public volume {
 public:
  /// It is mounted at `top`. Requires: the parent of `top` exists on the disk. If `top` does too,
  /// its attribute `lower` is "/".
  overlay_volume(
      std::string top, std::shared_ptr<volume> lower, std::shared_ptr<stored_volume> upper)
      : top_(std::move(top)), lower_(std::move(lower)), upper_(std::move(upper)) {}

  std::optional<file_status> status(const std::string& path) override;
  std::string link_target(const std::string& path) override;
  std::vector<std::string> list(const std::string& directory) override;
  std::shared_ptr<open_file> open(const std::string& path, int flags) override;

  [[nodiscard]] bool is_writable() const override { return upper_->is_writable(); }
  [[nodiscard]] sim::disk* stored_on() const override { return upper_->stored_on(); }
  void create(const std::string& path, const new_file& made) override;
  void remove(const std::string& path) override;
  void rename(const std::string& from, const std::string& to) override;
  void link(const std::string& existing, const std::string& added) override;
  void change(const std::string& path, const status_change& what) override;
  void sync_directory(const std::shared_ptr<const std::string>& directory) override {
    upper_->sync_directory(directory);
  }

 private:
  /// `lower` is the attribute of a directory on the disk: a path below `top_`.
  [[nodiscard]] std::string path_in_lower(const std::string& lower) const;
  /// Returns the path in the lower volume that shows at `path`, if any may.
  /// Requires: the disk lacks `path`.
  [[nodiscard]] std::optional<std::string> origin_of(const std::string& path);
  /// Does nothing if the disk has the file.
  void copy_up(const std::string& path);

  std::string top_;
  std::shared_ptr<volume> lower_;
  std::shared_ptr<stored_volume> upper_;
};

}  // namespace atomix::guest
