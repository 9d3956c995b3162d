// SPDX-License-Identifier: Apache-2.0
/// \file A copy of a user's machine that is saved and loaded again and again, as by snapshots.
#pragma once

#include "sim/service/resources/user_type.hpp"

#include "resources/host/machine_host.hpp"

#include <cstddef>
#include <memory>

namespace atomix::sim {

/// Replicas load a snapshot too seldom to show each member that `state()` or `on_loaded` forgets.
class reloaded_machine {
 public:
  /// Call it after each entry. Replaces the copy by one that is loaded from `machine`. A large
  /// state is loaded less often, so that the cost of an entry stays bounded.
  /// Requires: `type` is `machine`, `version` is in force, and the copy has run the entry.
  void follow(
      const resources::machine_host& machine,
      const user_type& type,
      resources::type_version version);
  /// Null before the first entry, and if the machine cannot be saved.
  [[nodiscard]] resources::machine_host* copy() const { return copy_.get(); }

 private:
  std::unique_ptr<resources::machine_host> copy_;
  std::size_t entries_to_skip_ = 0;
};

}  // namespace atomix::sim
