// SPDX-License-Identifier: Apache-2.0
/// \file Shrinks the failure of a test, and shows the progress.
#pragma once

#include "sim/testing/campaign/campaign_driver.hpp"
#include "sim/testing/campaign/outcome.hpp"
#include "sim/testing/campaign/runner.hpp"
#include "sim/testing/plan.hpp"

#include <chrono>
#include <cstddef>
#include <functional>

namespace atomix::testing {

struct failure {
  sim::scenario what;
  run_outcome outcome;
};

[[nodiscard]] std::chrono::milliseconds hang_limit_of(
    const isolation& where, const sim::system_description& about);

/// Whether another child dies in the same way. Requires: a child has died in `failed`.
[[nodiscard]] bool dies_again(runner& runs, const failure& failed, const isolation& where);

/// Returns the shrunk failure. Only the violation and `died_in_step` of its outcome are valid.
/// `is_interrupted` is asked between the runs.
[[nodiscard]] failure shrink(
    runner& runs,
    const failure& failed,
    const options& how,
    const isolation& where,
    const std::function<bool()>& is_interrupted = {});

/// Reruns the failure on a disk like ext4, with several outcomes of its power cuts. Returns whether
/// one of them violates the same claim; nothing if the failure has no power cut, or is on that
/// disk.
[[nodiscard]] std::optional<bool> happens_on_ext4(
    runner& runs, const failure& failed, const isolation& where);

}  // namespace atomix::testing
