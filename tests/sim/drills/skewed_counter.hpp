// SPDX-License-Identifier: Apache-2.0
/// \file The counter of a faulty member.
#pragma once

#include "resources/counter/machine.hpp"

namespace atomix::sim {

/// Sets one more than it is told to.
class skewed_counter : public resources::counter::machine {
 public:
  using resources::counter::machine::apply;
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): a host calls it by its class
  void apply(resources::commit_context& c, const resources::counter::proto::Set& op) {
    resources::counter::proto::Set more;
    more.set_value(op.value() + 1);
    resources::counter::machine::apply(c, more);
  }
};

}  // namespace atomix::sim
