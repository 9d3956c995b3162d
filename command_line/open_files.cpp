// SPDX-License-Identifier: Apache-2.0
#include "command_line/open_files.hpp"

#include <sys/resource.h>

namespace atomix {

// If this fails, the old limit stays, and the server reports when it is reached.
void allow_all_open_files() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

}  // namespace atomix
