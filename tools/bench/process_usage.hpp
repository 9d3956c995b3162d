// SPDX-License-Identifier: Apache-2.0
/// \file What other processes use, added up. One that has ended counts nothing.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <vector>

namespace atomix::tools {

[[nodiscard]] std::uint64_t resident_bytes(const std::vector<pid_t>& pids);
/// Since their start.
[[nodiscard]] double cpu_seconds(const std::vector<pid_t>& pids);

}  // namespace atomix::tools
