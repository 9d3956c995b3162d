// SPDX-License-Identifier: Apache-2.0
/// \file The advisory locks of `fcntl` and `flock` on the files of one node, or on shared ones.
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
  std::size_t node = 0;  ///< of `process`

  [[nodiscard]] bool has_owner_of(const file_lock& other) const {
    return is_flock == other.is_flock && process == other.process && node == other.node
           && file.lock() == other.file.lock();
  }
};

struct lock_wish {
  std::shared_ptr<open_file> file;
  file_lock lock;
};

class lock_table {
 public:
  /// Returns a lock that stands in the way of `wanted`.
  [[nodiscard]] std::optional<file_lock> conflict(
      const open_file& file, const file_lock& wanted) const;
  /// Takes, changes or releases a range. Requires: there is no conflict.
  void set(const open_file& file, const file_lock& wanted);
  /// Notes that its process waits for as long as `wish` exists. Returns false if the wait would
  /// close a cycle. As on Linux, only POSIX locks count.
  [[nodiscard]] bool begin_wait(const std::shared_ptr<const lock_wish>& wish);
  /// A process loses its POSIX locks on a file when it closes any descriptor of it.
  void on_close(const open_file& file, pid_t process, std::size_t node) {
    if (!locks_.empty()) set(file, {.process = process, .node = node});
  }
  /// All processes of the node have ended.
  void on_end_of(std::size_t node);

 private:
  using file_id = std::pair<std::uint64_t, std::uint64_t>;
  [[nodiscard]] static file_id id_of(const open_file& file);
  /// Returns the lock that the process which holds `own` waits for.
  [[nodiscard]] std::optional<file_lock> blocker_of(const file_lock& own) const;

  std::map<file_id, std::vector<file_lock>> locks_;
  std::vector<std::weak_ptr<const lock_wish>> waits_;
};

}  // namespace atomix::guest
