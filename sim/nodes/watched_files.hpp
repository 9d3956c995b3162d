// SPDX-License-Identifier: Apache-2.0
/// \file A file system that passes all calls on, and reports each.
#pragma once

#include "raft/storage/file_system.hpp"

#include <functional>
#include <memory>

namespace atomix::sim {

struct file_watcher {
  std::function<bool()> is_alive;             ///< false: calls are refused
  std::function<void(bool is_sync)> on_call;  ///< after each call that was passed on
};

/// `files` outlives the result, and the files that it opens.
[[nodiscard]] std::unique_ptr<raft::file_system> watch_files(
    raft::file_system& files, file_watcher watcher);

}  // namespace atomix::sim
