// SPDX-License-Identifier: Apache-2.0
/// \file Decides whether per-key rules admit a call that the rules for its resource do not.
#pragma once

#include "resources/access/machine.hpp"

#include <string>

namespace atomix::actors {

/// `query` has a `name`, a `type` and an `operation`.
template <class Query>
[[nodiscard]] bool may_read_keys(
    const resources::access::rules& rules,
    const std::string& principal,
    const Query& query,
    const resources::machine_registry& machines) {
  const auto sample = machines.make(query.type);
  if (sample == nullptr) return false;
  const auto used = sample->keys_of(resources::operation_kind::query, query.operation);
  return permits_keys(rules, principal, query.name, used, access_level::read);
}

/// `sample` is a machine of the resource's type, or null.
[[nodiscard]] inline bool may_write_keys(
    const resources::access::rules& rules,
    const std::string& principal,
    std::string_view resource,
    const resources::machine_host* sample,
    std::string_view operation) {
  if (sample == nullptr) return false;
  const auto used = sample->keys_of(resources::operation_kind::command, operation);
  return permits_keys(rules, principal, resource, used, access_level::write);
}

}  // namespace atomix::actors
