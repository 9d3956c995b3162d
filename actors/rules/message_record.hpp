// SPDX-License-Identifier: Apache-2.0
/// \file The names of the messages of users' types, as the cluster records them. Pure.
///
/// The log holds only the position of a message in its list. A program with another message at that
/// position would give old entries a new meaning. The record is in the limits of the configuration,
/// which older versions keep and ignore.
#pragma once

#include "resources/host/machine_host.hpp"

#include "raft/core/entry.hpp"

#include <absl/status/status.h>

#include <map>
#include <string>
#include <vector>

namespace atomix::resources {
class machine_registry;
}  // namespace atomix::resources

namespace atomix::actors {

/// The messages of one program.
class message_record {
 public:
  message_record() = default;
  /// Takes the types that are not built in.
  explicit message_record(const resources::machine_registry& machines);

  /// Adds the messages that `c` lacks, if their version is on. A recorded name never changes, so
  /// members can still be rolled back.
  void write_to(raft::configuration& c) const;
  /// Positions that only one side has do not count.
  /// Errors: failed_precondition, permanent – `c` has another message at some position.
  [[nodiscard]] absl::Status check(const raft::configuration& c) const;

 private:
  std::map<std::string, std::vector<resources::listed_message>> by_type_;
};

}  // namespace atomix::actors
