// SPDX-License-Identifier: Apache-2.0
/// \file Deletes or truncates a file of a data directory, as a careless script would.
#pragma once

#include "sim/world/disk/disk.hpp"

#include "raft/base/prng.hpp"

#include <optional>
#include <string>

namespace atomix::sim {

struct file_loss {
  std::string path;
  std::string words;  ///< for the trace
};

/// Returns nothing if there is no such file. The segment with the last records is truncated only if
/// `is_log_closed`: otherwise no file says how far the log had come.
[[nodiscard]] std::optional<file_loss> lose_file(disk& media, bool is_log_closed, prng& rng);

}  // namespace atomix::sim
