// SPDX-License-Identifier: Apache-2.0
/// \file The files of a simulated disk. Rights, times and the targets of links are durable with
/// their names.
#pragma once

#include "sim/guest/files/stored_file.hpp"
#include "sim/guest/files/volume.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::guest {

class stored_volume final : public volume {
 public:
  explicit stored_volume(const disk_access& disk) : disk_(disk) {}

  std::optional<file_status> status(const std::string& path) override;
  std::string link_target(const std::string& path) override;
  std::vector<std::string> list(const std::string& directory) override;
  std::shared_ptr<open_file> open(const std::string& path, int flags) override;

  [[nodiscard]] bool is_writable() const override { return true; }
  void create(const std::string& path, mode_t mode, const std::string& target) override;
  void remove(const std::string& path) override;
  void rename(const std::string& from, const std::string& to) override;
  void link(const std::string& existing, const std::string& added) override;
  void change(const std::string& path, const status_change& what) override;
  void sync_directory(const std::shared_ptr<const std::string>& directory) override;
  [[nodiscard]] std::uint64_t order_of_names() const override { return disk_.rules.order_of_names; }

  /// See `stored_file::save_dirty_pages`.
  void save_dirty_pages();
  [[nodiscard]] bool has_failed() const { return disk_.has_failed; }

 private:
  [[nodiscard]] sim::file_facts facts_of(const std::string& path);
  /// Notes that the name is about to change: whatever has it now gets `more_links`.
  void before_change(const std::string& path, int more_links);

  disk_access disk_;
  std::map<std::uint64_t, std::weak_ptr<stored_file>> in_use_;  // by inode number
};

}  // namespace atomix::guest
