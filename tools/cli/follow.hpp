// SPDX-License-Identifier: Apache-2.0
/// \file Printing events as they come, until a signal or a limit ends it.
#pragma once

#include "resources/handle/subscription.hpp"

#include <cstdint>
#include <functional>

#include "tools/cli/call.hpp"

namespace atomix::tools {

struct follow_arguments : call_arguments {
  std::uint64_t count = 0;  ///< stop after this many events; 0: only at a signal
};

/// Prints one line. Any thread may call it.
using line_sink = std::function<void(const record&)>;

/// Opens a session, subscribes and prints until a signal comes (exit code 0), enough was printed
/// (0), access is denied (1), or the session is over or the resource deleted (1; with `reopen` it
/// then goes on). Call it before the process has threads.
[[nodiscard]] int follow(
    const follow_arguments& a,
    const std::function<subscription(const client&, const line_sink&)>& subscribe);

}  // namespace atomix::tools
