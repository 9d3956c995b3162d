// SPDX-License-Identifier: Apache-2.0
/// \file Starts a log from a copy of a disk that is damaged, foreign or of a newer version. The
/// start must be refused, or recover all that was written.
#pragma once

#include "sim/service/damage/storage_model.hpp"
#include "sim/world/disk/disk.hpp"

#include "raft/base/prng.hpp"
#include "raft/storage/log.hpp"

#include <string>

namespace atomix::sim {

struct drilled_directory {
  const disk& media;          ///< all of `model` is durable there
  const disk& earlier_image;  ///< of the same disk
  const raft::log_options& options;
  const storage_model& model;
};

/// Runs one trial. Returns the violation; empty if there is none.
[[nodiscard]] std::string try_damage(const drilled_directory& directory, prng rng);

}  // namespace atomix::sim
