// SPDX-License-Identifier: Apache-2.0
/// \file The descendants of a process, as /proc shows them.
#pragma once

#include <sys/types.h>

#include <vector>

namespace atomix::tools {

struct process_entry {
  pid_t pid = 0;
  pid_t parent = 0;
  pid_t session = 0;
  bool is_stopped = false;
};

/// Returns all descendants of `root` that have not ended. A process whose parent has ended counts
/// as long as `root` adopts it (PR_SET_CHILD_SUBREAPER). Those in `without` are left out, with what
/// they have started. Empty if /proc cannot be read.
[[nodiscard]] std::vector<process_entry> descendants_of(
    pid_t root, const std::vector<pid_t>& without = {});

/// Returns the children of this process that have not ended.
[[nodiscard]] std::vector<pid_t> own_children();

}  // namespace atomix::tools
