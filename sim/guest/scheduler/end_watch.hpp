// SPDX-License-Identifier: Apache-2.0
/// \file Watches the threads of a node for what says why a process ends: a fatal signal that it
/// catches, the place of its exit, and system calls that are not modelled. It changes no run.
#pragma once

#include "sim/guest/kernel/node_state.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

namespace atomix::guest {

/// The last use of a system call, or of a variant of one, that is not modelled.
struct refused_call {
  int error = 0;
  moment at = 0;
  pid_t thread = 0;
  pid_t process = 0;  ///< once that has failed, its parent
  /// Since then the thread has made only calls by which a program complains and ends.
  bool is_last_act = true;
  /// It was still the last act when the process failed. Only its ancestors have failed since.
  bool has_ended_process = false;
};

/// A process of a command has exited with an error.
struct error_exit {
  int code = 0;
  moment at = 0;
  pid_t parent = 0;
  std::string stack;  ///< see `describe_with_stack`
};

class end_watch {
 public:
  /// Puts itself in front of the setup's `on_crash`.
  explicit end_watch(node_state& node);
  end_watch(const end_watch&) = delete;
  end_watch& operator=(const end_watch&) = delete;

  /// Calls `on_crash` if the call ends the process from the handler of a fatal signal.
  void before_call(thread& t, word number);
  void after_call(const thread& t, word result);
  /// The thread has got a signal. `interrupted` are its registers before that.
  void after_signal(thread& t, int signal, const user_regs_struct& interrupted);

  /// By the names that the summary shows.
  [[nodiscard]] const std::map<std::string, refused_call>& refused_calls() const {
    return refused_;
  }
  /// Of the first process of a command, or of the child whose code a shell has passed on.
  [[nodiscard]] const std::optional<error_exit>& last_error_exit() const { return exit_; }
  [[nodiscard]] bool has_used_network() const { return has_used_network_; }

 private:
  /// A thread runs the handler of a signal that would have crashed its process.
  struct caught_signal {
    int number = 0;
    user_regs_struct interrupted{};
    address frame = 0;  ///< it begins with `return_address`
    word return_address = 0;
  };

  void before_exit(thread& t, int code);
  void blame_refused_calls(const process& failed);
  /// Returns the text for `on_crash` if a thread of the process is in such a handler.
  [[nodiscard]] std::optional<std::string> caught_crash(const process& of);

  node_state& node_;
  std::function<void(const std::string&)> tell_crash_;
  std::map<pid_t, caught_signal> caught_;  // by thread
  std::map<std::string, refused_call> refused_;
  std::map<std::string, std::uint64_t> counted_;  // `missing_calls` after the last call
  std::optional<error_exit> exit_;
  bool has_used_network_ = false;
};

}  // namespace atomix::guest
