// SPDX-License-Identifier: Apache-2.0
/// \file Damage to a snapshot that its replica must be able to do without.
#pragma once

#include "sim/world/disk/disk.hpp"

#include "raft/base/prng.hpp"

#include <string>

namespace atomix::sim {

/// Alters the newest intact snapshot, if the log reaches back to the one before it. No recovery is
/// tried with the damage: a replica that cannot start afterwards has a bug. Returns a description;
/// empty if the disk is as before.
[[nodiscard]] std::string damage_newest_snapshot(disk& media, prng rng);

}  // namespace atomix::sim
