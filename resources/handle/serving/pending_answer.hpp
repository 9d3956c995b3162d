// SPDX-License-Identifier: Apache-2.0
/// \file The answer of a user's handler to a message, which may come after the handler returns.
#pragma once

#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/future.hpp"

#include <string>

namespace atomix::resources {

/// Calls `ask`, and gives `reply` the result of its future, or an error if it throws.
template <class Ask>
void await_answer(
    const callback_site& site,
    const Ask& ask,
    const std::function<void(absl::StatusOr<std::string>)>& reply) {
  const absl::Status thrown = try_callback(site, [&] { ask().then(reply); });
  if (!thrown.ok()) reply(thrown);
}

}  // namespace atomix::resources
