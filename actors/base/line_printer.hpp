// SPDX-License-Identifier: Apache-2.0
/// \file Replaces CAF's printer actor, to which the stock schedulers give a thread.
#pragma once

#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/monitorable_actor.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <functional>
#include <string>
#include <utility>

namespace atomix::actors {

/// Gets what `caf::aout` prints, and so CAF's reports of exceptions and unexpected messages.
class line_printer final : public caf::monitorable_actor {
 public:
  explicit line_printer(caf::actor_config& config) : caf::monitorable_actor(config) {}

  /// Requires: the system has one of our schedulers.
  [[nodiscard]] static line_printer& of(caf::actor_system& system) {
    const caf::actor printer = system.scheduler().printer();
    return static_cast<line_printer&>(*caf::actor_cast<caf::abstract_actor*>(printer));
  }

  /// Null: lines are discarded.
  void print_to(std::function<void(const std::string&)> sink) { sink_ = std::move(sink); }

  void enqueue(caf::mailbox_element_ptr piece, caf::execution_unit* /*unit*/) override {
    if (!sink_ || !piece->content().match_elements<caf::atom_value, caf::actor_id, std::string>())
      return;
    for (const char c : piece->content().get_as<std::string>(2))
      c == '\n' ? sink_(std::exchange(line_, {})) : line_.push_back(c);
  }

 private:
  std::function<void(const std::string&)> sink_;
  std::string line_;
};

}  // namespace atomix::actors
