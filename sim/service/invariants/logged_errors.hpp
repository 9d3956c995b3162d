// SPDX-License-Identifier: Apache-2.0
/// \file Judges the errors in a member's log. Each must follow from a fault.
#pragma once

#include "sim/world/disk/disk.hpp"

#include <set>
#include <string>

namespace atomix::sim {

/// What faults have done to one member.
struct error_causes {
  const disk& media;
  const std::set<std::string>& lost_files;  ///< the paths that a fault has deleted or truncated
  bool has_damage = false;                  ///< some file is damaged or missing now
  bool has_failed_write = false;            ///< in this process
};

/// Whether a fault explains the error, or another check judges it.
[[nodiscard]] bool is_explained(const std::string& error, const error_causes& causes);

}  // namespace atomix::sim
