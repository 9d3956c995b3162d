// SPDX-License-Identifier: Apache-2.0
/// \file The faults of one round of a plan's step.
#pragma once

#include "sim/world/plans/fitted_plan.hpp"

#include <vector>

namespace atomix::sim {

struct host_span {
  host_id first = 0;
  std::size_t count = 0;
};
/// The hosts among which the target picks. For a role of the cluster, the leader counts as host 0.
[[nodiscard]] host_span span_of(const plan_target& t, const plan_world& w);
[[nodiscard]] std::vector<plan_target> targets_of(const plan_step& step);
/// Whether the target names the cluster's leader or its followers.
[[nodiscard]] bool is_role(const plan_target& t);
/// Whether the target names users' nodes, or a tag.
[[nodiscard]] bool is_of_user(const plan_target& t);

struct plan_round {
  std::size_t number = 0;  ///< from 0
  sim_time start = 0;
  sim_duration length = 0;
};
/// Requires: the names of the step are resolved.
[[nodiscard]] std::vector<fault> faults_of_round(
    const plan_step& step, const plan_world& w, prng& rng, const plan_round& round);

}  // namespace atomix::sim
