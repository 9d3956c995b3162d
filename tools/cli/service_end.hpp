// SPDX-License-Identifier: Apache-2.0
/// \file Ends a worker or consumer that the cluster no longer accepts.
#pragma once

#include "actors/client.hpp"
#include "command_line/output.hpp"

#include <functional>

#include "tools/cli/failure.hpp"

namespace atomix::tools {

/// Calls `stop`, on any thread, if a rule denies the service or the session is closed. A denial is
/// printed here, a refusal of the whole client by `with_client`. Requires: `service` is ready.
template <class Service>
void stop_if_refused(const client& c, const Service& service, const std::function<void()>& stop) {
  service.on_denied([stop](const absl::Status& why) {
    fail(why);
    stop();
  });
  c.on_state_change([stop](session_state now) {
    if (now == session_state::closed) stop();
  });
}

}  // namespace atomix::tools
