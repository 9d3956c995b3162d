// SPDX-License-Identifier: Apache-2.0
/// \file Lets one signal end `atomix check` with a verdict for each file.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstddef>
#include <string>
#include <vector>

#include "tools/sim/check/check_flags.hpp"

namespace atomix::tools {

/// While it exists, SIGINT, SIGTERM and SIGHUP report the remaining files as unknown, and end the
/// process with the worst exit code. Requires: there is only one.
class check_interruption {
 public:
  explicit check_interruption(const check_flags& flags);
  check_interruption(const check_interruption&) = delete;
  check_interruption& operator=(const check_interruption&) = delete;
  ~check_interruption();

  /// The next file has its verdict. `code` is that of all files so far.
  void on_end_of_file(int code);

 private:
  static void on_signal(int signal);

  const pid_t process_;
  std::vector<std::string> outputs_;  // by file; made in advance, as a handler cannot allocate
  std::atomic<std::size_t> done_ = 0;
  std::atomic<int> code_;
};

}  // namespace atomix::tools
