// SPDX-License-Identifier: Apache-2.0
// The members of `experiment` that need the built-in resource types.
#include "sim/testing/experiment.hpp"

namespace atomix::testing {

resources::machine_registry experiment::machines(const claim_listener& broken) const {
  resources::machine_registry all = resources::builtin_machines();
  for (const auto& [name, type] : types_) {
    const auto plain = specifications_.find(name);
    type->add_to(all, broken, plain == specifications_.end() ? nullptr : plain->second.make);
  }
  return all;
}

resources::machine_registry experiment::older_machines(const claim_listener& broken) const {
  resources::machine_registry all = machines(broken);
  for (const auto& [name, type] : older_types_)
    type->add_to(all, broken, nullptr);
  return all;
}

}  // namespace atomix::testing
