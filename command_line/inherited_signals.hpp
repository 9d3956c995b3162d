// SPDX-License-Identifier: Apache-2.0
/// \file Signals that were ignored or blocked when this program started: `nohup` ignores SIGHUP, a
/// script SIGINT for what it starts with `&`. They stay so for programs that this one starts.
#pragma once

namespace atomix {

[[nodiscard]] bool was_ignored_at_start(int signal);

/// Restores all signals to how this program found them, for the program that is about to be
/// executed. Only SIGCHLD is always the default: a program that cannot wait for its children hangs.
/// May be called between fork and exec.
void restore_inherited_signals();

}  // namespace atomix
