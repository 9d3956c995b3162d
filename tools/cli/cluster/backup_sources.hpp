// SPDX-License-Identifier: Apache-2.0
/// \file Which members `atomix snapshot save` asks for a snapshot, and in which order.
#pragma once

#include <absl/status/statusor.h>

#include <cstdint>
#include <string>
#include <vector>

#include "tools/cli/call.hpp"

namespace atomix::tools {

struct backup_arguments : call_arguments {
  std::string file;
  std::string from;    ///< name or address of a member; empty: any
  bool stale = false;  ///< accept a snapshot without asking a leader
};

struct backup_source {
  std::string name;
  std::string endpoint;
  std::uint64_t at_least = 0;                      ///< the log index that its snapshot must cover
  std::uint64_t last = 0;                          ///< the last entry of its log
  std::vector<state_difference> differences = {};  ///< where its state differs from other members'
};

/// Returns the members to ask, the best first. Ensures: there is at least one.
[[nodiscard]] absl::StatusOr<std::vector<backup_source>> find_backup_sources(
    const backup_arguments& a);

}  // namespace atomix::tools
