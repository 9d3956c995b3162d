// SPDX-License-Identifier: Apache-2.0
/// \file The actor of a resource that is in use. It runs batches of commands on the machine, in log
/// order, and measures them.
#pragma once

#include "actors/base/world.hpp"
#include "actors/messages/interfaces.hpp"

#include <memory>

namespace atomix::actors {

struct resource_parts {
  std::uint64_t number = 0;
  applier_actor applier;
  core_observer* observer = nullptr;
  std::string name = {};
  disk_worker* threads = nullptr;
};

struct resource_state {
  static constexpr const char* name = "resource";

  resource_parts parts;
  std::shared_ptr<resources::machine_host> host;
  // The commands of the running batch, counted by kind.
  std::vector<std::pair<call_kind, std::int64_t>> commands;
};

resource_actor::behavior_type resource(
    resource_actor::stateful_pointer<resource_state> self,
    const resource_parts& parts,
    const std::shared_ptr<resources::machine_host>& host);

}  // namespace atomix::actors
