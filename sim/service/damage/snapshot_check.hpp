// SPDX-License-Identifier: Apache-2.0
/// \file Checks that a replica could do without its newest snapshot: it keeps the one before, and
/// the log since then (docs/log_format.md).
#pragma once

#include "sim/world/disk/disk.hpp"

#include <string>

namespace atomix::sim {

/// Reads what is durable. Returns the violation; empty if there is none, or if a fault has altered
/// bytes of this disk.
[[nodiscard]] std::string check_snapshot_files(const disk& media);

}  // namespace atomix::sim
