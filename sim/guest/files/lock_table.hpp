// SPDX-License-Identifier: Apache-2.0
/// \file The advisory locks of `fcntl` and `flock` on the files of one node.
#pragma once

#include "sim/guest/files/open_file.hpp"

#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace atomix::guest {

struct file_lock {
  static constexpr word end_of_file = std::numeric_limits<word>::max();

  pid_t process = 0;  ///< the owner of a POSIX lock; 0: `file` owns it
  std::weak_ptr<open_file> file = {};
  bool is_flock = false;  ///< the two kinds do not see each other
  short type = F_UNLCK;
  word begin = 0;
  word end = end_of_file;

  [[nodiscard]] bool has_owner_of(const file_lock& other) const {
    return is_flock == other.is_flock && process == other.process
           && file.lock() == other.file.lock();
  }
};

class lock_table {
 public:
  /// Returns a lock that stands in the way of `wanted`.
  [[nodiscard]] std::optional<file_lock> conflict(
      const open_file& file, const file_lock& wanted) const;
  /// Takes, changes or releases a range. Requires: there is no conflict.
  void set(const open_file& file, const file_lock& wanted);
  /// A process loses its POSIX locks on a file when it closes any descriptor of it.
  void on_close(const open_file& file, pid_t process) {
    if (!locks_.empty()) set(file, {process});
  }

 private:
  using file_id = std::pair<std::uint64_t, std::uint64_t>;
  [[nodiscard]] static file_id id_of(const open_file& file);

  std::map<file_id, std::vector<file_lock>> locks_;
};

}  // namespace atomix::guest
