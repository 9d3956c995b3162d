// SPDX-License-Identifier: Apache-2.0
/// \file Calls a user's code so that an exception fails only the work that this code was doing.
/// Internal: installed only because other headers need it.
#pragma once

#include "resources/handle/callbacks/callback_site.hpp"

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>

namespace atomix::resources {

/// Runs `callback`, and logs what it throws. `std::bad_alloc`, the cancellation of a thread and a
/// broken invariant propagate.
/// Errors: internal – it threw: "A codec threw int". If the site may throw, the message is only
///         "int", or the `what()` of a std::exception.
/// Certainty: unknown, because the callback, or the command before it, may have had an effect.
/// Cost: no allocation, unless it throws.
[[nodiscard]] absl::Status try_callback(
    const callback_site& site, absl::FunctionRef<void()> callback);

/// `try_callback` for a callback without a result, such as a listener.
inline void run_callback(const callback_site& site, absl::FunctionRef<void()> callback) {
  try_callback(site, callback).IgnoreError();
}

/// `try_callback` for a codec. A codec has no session, so it uses the log of the enclosing
/// callback.
[[nodiscard]] absl::Status try_codec(absl::FunctionRef<void()> decode);

}  // namespace atomix::resources
