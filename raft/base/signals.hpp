// SPDX-License-Identifier: Apache-2.0
/// \file Chooses which signals a callback blocks: see docs/use/process.md.
#pragma once

namespace atomix {

/// By default, a callback blocks the signals that its registering thread had blocked, so a child
/// process that it starts gets the usual mask. True: all callbacks of this process block all
/// signals except faults. Set it if you block a signal only after you have registered callbacks.
/// Thread-safe. It does not affect callbacks that are running.
void block_signals_in_callbacks(bool is_on);

}  // namespace atomix
