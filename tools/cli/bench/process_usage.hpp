// SPDX-License-Identifier: Apache-2.0
/// \file The resources that other processes use, added up. A process that has ended counts as zero.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <vector>

namespace atomix::tools {

/// Returns the first id that no running process has.
[[nodiscard]] std::optional<pid_t> first_missing(const std::vector<pid_t>& pids);
[[nodiscard]] std::uint64_t resident_bytes(const std::vector<pid_t>& pids);
/// Returns the CPU time that the processes have used since their start.
[[nodiscard]] double cpu_seconds(const std::vector<pid_t>& pids);

}  // namespace atomix::tools
