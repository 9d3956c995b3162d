// SPDX-License-Identifier: Apache-2.0
/// \file The order in which a batch reaches a machine: see `machine_host::run`.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/host/machine_contexts.hpp"
#include "resources/host/machine_host.hpp"
#include "resources/host/timers.hpp"

namespace atomix::resources {

/// The hooks through which `run_batch` calls one machine. The context is set to the current entry.
class batch_target {
 public:
  virtual ~batch_target() = default;
  virtual void fire(run_context& context, timer_key key) = 0;
  virtual void run_task(run_context& context, const task& next) = 0;
  /// Called after the last session closing of an entry.
  virtual void settle(run_context& context) = 0;
  [[nodiscard]] virtual event_audience audience() const = 0;
};

[[nodiscard]] batch_results run_batch(
    const batch& work, timers& clocks, type_version version, batch_target& target);

}  // namespace atomix::resources
