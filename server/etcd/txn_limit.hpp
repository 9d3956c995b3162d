// SPDX-License-Identifier: Apache-2.0
/// \file The port itself refuses a transaction that no store would accept. That spares the cluster
/// the work of parsing it.
#pragma once

#include "server/etcd/errors.hpp"

#include "resources/store/requests.hpp"

#include <absl/status/status.h>

#include <cstddef>

namespace atomix::server::etcd {

/// Checks the number of steps in both branches, at every depth, against the highest possible limit.
[[nodiscard]] inline absl::Status check_step_count(std::size_t steps) {
  using resources::store::highest_steps_max;
  if (steps <= std::size_t{2} * highest_steps_max) return absl::OkStatus();
  return translate(error_for(resources::store::refusal::too_many_steps));
}

}  // namespace atomix::server::etcd
