// SPDX-License-Identifier: Apache-2.0
/// \file A part of the tree of files. Paths are absolute, and have no links and no dots.
#pragma once

#include "sim/guest/base/root_path.hpp"
#include "sim/guest/files/open_file.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {
class disk;
}  // namespace atomix::sim

namespace atomix::guest {

/// The numbers of the devices that hold files.
enum device_number : std::uint8_t {
  host_device = 1,
  data_device = 2,
  scratch_device = 3,
  tmpfs_device = 31,
  first_shared_device = 32,
};

/// A file, a directory, a socket, a named pipe, or a symbolic link.
struct new_file {
  mode_t mode = 0;
  file_owner owner;
  std::string target;  ///< of a link
};

/// `file_tree` has checked that each call makes sense. Volumes are read-only unless they override
/// the changes.
class volume {
 public:
  volume() = default;
  volume(const volume&) = delete;
  volume& operator=(const volume&) = delete;
  virtual ~volume() = default;

  [[nodiscard]] virtual std::optional<file_status> status(const std::string& path) = 0;
  /// Throws EINVAL if it is no link.
  [[nodiscard]] virtual std::string link_target(const std::string& path) = 0;
  [[nodiscard]] virtual std::vector<std::string> list(const std::string& directory) = 0;
  /// Requires: it is neither a directory nor a link.
  [[nodiscard]] virtual std::shared_ptr<open_file> open(const std::string& path, int flags) = 0;
  /// Seeds the order in which guests get the names of a directory; 0: sorted.
  [[nodiscard]] virtual std::uint64_t order_of_names() const { return 0; }

  [[nodiscard]] virtual bool is_writable() const { return false; }
  /// The disk that takes its changes; null if there is none.
  [[nodiscard]] virtual sim::disk* stored_on() const { return nullptr; }
  virtual void create(const std::string& /*path*/, const new_file& /*made*/) {}
  virtual void remove(const std::string& /*path*/) {}
  virtual void rename(const std::string& /*from*/, const std::string& /*to*/) {}
  virtual void link(const std::string& /*existing*/, const std::string& /*added*/) {}
  virtual void change(const std::string& /*path*/, const status_change& /*what*/) {
    throw call_error{EROFS};
  }
  /// The path follows the directory if that is renamed during the sync.
  virtual void sync_directory(const std::shared_ptr<const std::string>& /*directory*/) {}
};

/// Returns the inode number of a file that has no other.
[[nodiscard]] inline std::uint64_t number_of_path(std::string_view path) {
  std::uint64_t hash = 0xcbf2'9ce4'8422'2325;
  for (const char c : path)
    hash = (hash ^ static_cast<unsigned char>(c)) * 0x100'0000'01b3;
  return hash >> 16U;
}

}  // namespace atomix::guest
