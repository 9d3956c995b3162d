// SPDX-License-Identifier: Apache-2.0
/// \file The file systems of a node, as /proc and `statfs` describe them.
#pragma once

#include "sim/guest/kernel/node_state.hpp"

#include <string>
#include <string_view>

namespace atomix::guest {

struct file_system_kind {
  std::string_view source;
  std::string_view type;
  word magic = 0;
  const sim::disk* disk = nullptr;  ///< null if guests cannot store files there
};

/// Returns the kind of file system that holds `path`.
[[nodiscard]] file_system_kind file_system_at(const node_state& node, const std::string& path);

/// The texts of /proc/PID/mounts and /proc/PID/mountinfo.
[[nodiscard]] std::string text_of_mounts(node_state& node);
[[nodiscard]] std::string text_of_mountinfo(node_state& node);

}  // namespace atomix::guest
