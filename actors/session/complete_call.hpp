// SPDX-License-Identifier: Apache-2.0
/// \file Gives a call its result. A user's own handle may have made the completion.
#pragma once

#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/invoker.hpp"

#include <utility>

namespace atomix::actors {

/// What `done` asks of the session waits in the mailbox. So `done` may run where it is stored.
inline void complete_call(const completion& done, absl::StatusOr<outcome>&& result) {
  resources::run_callback({"A completion"}, [&] { done(std::move(result)); });
}

}  // namespace atomix::actors
