// SPDX-License-Identifier: Apache-2.0
/// \file The file descriptors of one process.
#pragma once

#include "sim/guest/files/open_file.hpp"

#include <map>
#include <memory>

namespace atomix::guest {

class descriptor_table {
 public:
  struct entry {
    std::shared_ptr<open_file> file;
    bool closes_on_exec = false;
  };

  /// Throws EBADF.
  [[nodiscard]] entry& at(int number) {
    const auto found = open_.find(number);
    require(found != open_.end(), EBADF);
    return found->second;
  }
  /// Returns the lowest number from `first` on that is not in use.
  [[nodiscard]] int lowest_free(int first) const {
    for (auto used = open_.lower_bound(first); used != open_.end() && used->first == first; ++used)
      ++first;
    return first;
  }
  /// Requires: the number is free.
  void put(int number, entry added) { open_.emplace(number, std::move(added)); }
  /// Throws EBADF.
  std::shared_ptr<open_file> take(int number) {
    std::shared_ptr<open_file> file = at(number).file;
    open_.erase(number);
    return file;
  }
  [[nodiscard]] const std::map<int, entry>& all() const { return open_; }

 private:
  std::map<int, entry> open_;
};

}  // namespace atomix::guest
