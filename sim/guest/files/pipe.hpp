// SPDX-License-Identifier: Apache-2.0
/// \file Pipes, with and without a name.
#pragma once

#include "sim/guest/files/open_file.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace atomix::guest {

struct pipe_ends {
  std::shared_ptr<open_file> reader;
  std::shared_ptr<open_file> writer;
};

inline constexpr word pipe_capacity = 16 * page_bytes;

/// A write throws EPIPE once the reader is gone.
[[nodiscard]] pipe_ends make_pipe(int flags, std::uint64_t number);

struct pipe_buffer;

/// The named pipes of a node that are open.
class named_pipes {
 public:
  struct opening {
    std::shared_ptr<open_file> end;
    std::function<bool()> is_done;  ///< `open` waits until the other end has been opened
  };

  /// `file` is the status of the name. Throws ENXIO if a writer must not wait, and has no reader.
  [[nodiscard]] opening open(const std::string& path, const file_status& file, int flags);

 private:
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::weak_ptr<pipe_buffer>> by_inode_;
};

}  // namespace atomix::guest
