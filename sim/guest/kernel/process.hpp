// SPDX-License-Identifier: Apache-2.0
/// \file The processes and threads of a node, as plain data that the system calls work on.
#pragma once

#include "sim/guest/files/descriptor_table.hpp"
#include "sim/guest/kernel/address_space.hpp"
#include "sim/guest/kernel/signal_state.hpp"
#include "sim/guest/tracing/tracee.hpp"

#include <sys/resource.h>

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace atomix::guest {

struct node_state;

inline constexpr pid_t init_process = 1;

struct process {
  pid_t id = 0;
  pid_t parent = init_process;
  pid_t group = 0;
  pid_t session = 0;
  std::string program = {};
  std::vector<std::string> arguments = {};
  std::vector<std::string> environment = {};  ///< as at the start of the program
  descriptor_table files = {};
  std::shared_ptr<const std::string> directory = {};
  mode_t umask = 022;
  std::array<rlimit, RLIM_NLIMITS> limits{};
  std::shared_ptr<address_space> memory = {};
  std::array<signal_action, last_signal + 1> actions{};
  pid_t command = 0;  ///< the first process of the command that it belongs to
  credentials who = {};

  // A child inherits nothing of the rest.
  struct own_part {
    pending_signals pending;
    std::shared_ptr<timer> alarm;
    std::map<int, std::shared_ptr<timer>> timers;
    std::map<int, clockid_t> clocks_of_timers;
    int signal_at_parents_end = 0;
    moment started_at = 0;
    moment cpu_time = 0;
    bool is_stopped = false;
    bool holds_parent = false;  ///< after `vfork`, until it ends or runs another program
    bool has_ended = false;
    std::optional<int> status;  ///< what `wait` has not told yet
  } own = {};

  [[nodiscard]] signal_action& action(int signal) { return actions.at(to_size(signal)); }
};

/// A word of memory: the object that holds it, and its place there.
using futex_key = std::pair<const void*, word>;

/// A system call that cannot end yet.
struct waiting_call {
  enum class cause : std::uint8_t { outside, other_thread };

  /// Is called again and again. It has no effect unless it returns the result or makes progress.
  std::function<std::optional<word>()> attempt;
  moment deadline = never;
  bool is_time_of_day = false;  ///< the clock of `deadline`
  word at_deadline = 0;         ///< the result then
  bool restarts = false;        ///< after a handler with SA_RESTART
  cause awaits = cause::outside;
  /// Returns the result if a signal ends the wait; empty: EINTR.
  std::function<word()> interrupt = {};
};

struct futex_wait {
  futex_key key;
  std::uint32_t bits = 0;
  std::uint64_t ticket = 0;
};

/// A thread is in a loop that only another thread can end.
struct busy_wait {
  int rounds = 0;                 ///< how often it was found there since its last system call
  std::uint64_t other_stops = 0;  ///< the stops of the node at that time
  bool is_parked = false;
};

/// A thread's busy waits that follow each other closely, also with system calls between them.
struct busy_streak {
  int waits = 0;
  moment resumed = 0;  ///< when the thread went on after the last one
};

/// A thread is held, or its system call has had its effect and does not return yet. No signal ends
/// that.
struct late_return {
  moment since = 0;
  moment until = 0;
  std::vector<std::function<void()>> syncs = {};  ///< they end then
  bool is_hold = false;                           ///< it may own a lock for which others spin
};

struct thread {
  node_state& node;
  std::shared_ptr<process> owner;
  pid_t id = 0;
  std::unique_ptr<tracee> real = {};
  std::string name = {};

  bool is_at_call = false;
  bool has_ended = false;
  std::optional<waiting_call> waiting = {};
  std::optional<late_return> late = {};
  std::uint64_t preempted_until = 0;     ///< other threads go first up to that stop of the node
  std::optional<futex_wait> futex = {};  ///< a wake-up resets it
  busy_wait spin = {};
  busy_streak streak = {};
  address id_to_clear = 0;
  address robust_list = 0;
  moment cpu_time = 0;
  int yields = 0;  ///< since its last other call; a read of the clock counts as several

  signal_set mask = 0;
  std::optional<signal_set> mask_after_call = {};
  pending_signals pending = {};
  signal_stack alternate_stack = {};

  /// An argument of the present system call, from 0 to 5.
  [[nodiscard]] word argument(std::size_t position) const {
    const user_regs_struct& r = real->registers();
    return static_cast<word>(std::array{r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9}.at(position));
  }
  /// Throws EBADF.
  [[nodiscard]] std::shared_ptr<open_file> file(int descriptor) const {
    return owner->files.at(descriptor).file;
  }
};

}  // namespace atomix::guest
