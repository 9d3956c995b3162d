// SPDX-License-Identifier: Apache-2.0
/// \file The clocks and disks that the computers of a run have.
#pragma once

#include "sim/world/disk/disk.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>

namespace atomix::sim {

struct hardware_options {
  /// The most by which a clock runs slow or fast. Units: parts per million.
  std::uint64_t drift_ppm = 1'000;
  disk_model disks = disk_model::posix_with_durable_folders;
  /// Changes what power cuts leave on the disks, and nothing else.
  std::uint64_t disk_noise = 0;

  [[nodiscard]] prng disk_chance(prng drawn) const {
    return disk_noise == 0 ? drawn : prng{drawn.next() ^ disk_noise};
  }
};

}  // namespace atomix::sim
