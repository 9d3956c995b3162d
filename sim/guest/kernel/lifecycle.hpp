// SPDX-License-Identifier: Apache-2.0
/// \file The beginning and end of threads and processes, and of their descriptors.
#pragma once

#include "sim/guest/kernel/node_state.hpp"

#include <memory>
#include <string>

namespace atomix::guest {

/// Returns the descriptor: the lowest free one from `first` on. Only O_CLOEXEC of `flags` counts.
int add_descriptor(process& to, std::shared_ptr<open_file> file, int flags, int first = 0);
void close_descriptor(node_state& node, process& of, int descriptor);

/// Adds a thread that stands where `parent` does: in its process, or else in a new one.
thread& clone_thread(thread& parent, bool is_in_same_process, bool shares_memory);
/// `status` counts if it is the last thread of its process. It has the format of `wait`.
void end_thread(thread& which, int status);
/// Ends all threads of the process, but `survivor`.
void end_threads(node_state& node, const process& of, const thread* survivor);
void end_process(node_state& node, process& which, int status);
/// Makes `status` known to `wait`, and sends SIGCHLD.
void tell_parent(node_state& node, process& child, int status);
[[nodiscard]] siginfo_t child_info(pid_t child, int status);

/// Returns a text such as "thread 3 (worker) of process 2 (python3)", and its stack.
[[nodiscard]] std::string describe_with_stack(const thread& which);

}  // namespace atomix::guest
