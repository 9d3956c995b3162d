// SPDX-License-Identifier: Apache-2.0
/// \file Calls a user's code, so that what it throws ends only the work that it stood for.
#pragma once

#include "resources/handle/callback_site.hpp"

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>

namespace atomix::resources {

/// Runs `callback`, and logs what it throws. `std::bad_alloc`, the cancellation of a thread and a
/// broken invariant pass.
/// Errors: internal – it threw: "A codec threw int". If the site may throw, only "int", or the
/// `what()` of a std::exception.
/// Certainty: unknown, because the callback, or the command before it, may have had an effect.
/// Cost: no allocation, unless it throws.
[[nodiscard]] absl::Status try_callback(
    const callback_site& site, absl::FunctionRef<void()> callback);

/// The same for a callback without a result, such as a listener.
inline void run_callback(const callback_site& site, absl::FunctionRef<void()> callback) {
  try_callback(site, callback).IgnoreError();
}

/// The same for a codec. It knows no session: the log is that of the callback around it.
[[nodiscard]] absl::Status try_codec(absl::FunctionRef<void()> decode);

}  // namespace atomix::resources
