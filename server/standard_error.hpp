// SPDX-License-Identifier: Apache-2.0
/// \file Keeps a blocked standard error from stopping a server.
#pragma once

#include "actors/runtime/queued_output.hpp"

namespace atomix::server {

/// From now on, all that this process prints to `stderr` goes through a queue. The queue is drained
/// at `exit`, `quick_exit`, `abort` and a crash. Call this once, before other threads start.
void queue_standard_error(actors::queued_output::warning_format format);

}  // namespace atomix::server
