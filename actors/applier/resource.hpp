// SPDX-License-Identifier: Apache-2.0
/// \file The actor of one resource. It runs batches of commands on the machine, in log order.
#pragma once

#include "actors/messages/interfaces.hpp"

#include <memory>

namespace atomix::actors {

struct resource_parts {
  std::uint64_t number = 0;
  applier_actor applier;
  bool hash_states = false;  ///< an observer compares replicas
  std::string name = {};
};

struct resource_state {
  static constexpr const char* name = "resource";

  resource_parts parts;
  std::shared_ptr<resources::machine_host> host;
};

resource_actor::behavior_type resource(
    resource_actor::stateful_pointer<resource_state> self,
    const resource_parts& parts,
    const std::shared_ptr<resources::machine_host>& host);

}  // namespace atomix::actors
