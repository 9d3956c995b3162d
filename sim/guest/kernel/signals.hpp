// SPDX-License-Identifier: Apache-2.0
/// \file The sending and delivery of signals. A thread gets its signals at system calls and at
/// faults.
#pragma once

#include "sim/guest/kernel/node_state.hpp"

#include <optional>

namespace atomix::guest {

[[nodiscard]] siginfo_t signal_from(pid_t sender, int signal, int code = SI_USER);
/// Sends to the thread `to`, or else to the process. SIGKILL ends it at once.
void send_signal(node_state& node, process& target, const siginfo_t& info, thread* to = nullptr);
[[nodiscard]] bool is_ignored(process& by, int signal);

/// Takes a pending signal of `wanted`, whatever the masks are.
[[nodiscard]] std::optional<siginfo_t> take_signal(thread& taker, signal_set wanted);
/// Takes the next signal that has a handler. The others that the thread can get have their default
/// effect, so the thread may have ended or stopped afterwards.
[[nodiscard]] std::optional<siginfo_t> take_signal_to_handle(thread& taker);
/// Makes the thread run the handler when it goes on.
void enter_handler(thread& taker, const siginfo_t& info);
void leave_handler(thread& taker);
/// Delivers a signal that cannot be blocked or ignored, because an instruction has failed.
void deliver_fault(thread& taker, const siginfo_t& info);

}  // namespace atomix::guest
