// SPDX-License-Identifier: Apache-2.0
/// \file Tells the run which instructions and system calls the threads of a node reach, and learns
/// where to hold them. Breakpoints cost no simulated time and no random number, so a survey does
/// not change its run.
#pragma once

#include "sim/guest/kernel/node_state.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace atomix::guest {

class thread_holds {
 public:
  /// What a stop at an instruction was.
  struct trap {
    bool is_breakpoint = false;           ///< otherwise it is a fault of the guest
    std::optional<moment> held_for = {};  ///< absent: the thread goes on at once
  };

  explicit thread_holds(node_state& node) : node_(node) {}

  /// Sets the breakpoints that are due in the thread's process.
  void before_run(thread& t);
  [[nodiscard]] trap on_fault(thread& t);
  /// The system call has returned `result`. Returns how long the thread is held, if it is.
  [[nodiscard]] std::optional<moment> after_call(thread& t, word number, word result);

 private:
  [[nodiscard]] bool watches(sim::place_kind kind) const;
  void find_new_code(thread& t);
  void survey(thread& t, const mapping<const named_code>& code);
  void set_breakpoint(thread& t, const sim::program_place& at);
  void remove_from_parent(
      const thread& t, const named_code& code, address at, std::uint32_t original) const;
  [[nodiscard]] std::optional<moment> hold_at(
      thread& t, const sim::program_place& at, std::uint8_t traits);

  node_state& node_;
};

}  // namespace atomix::guest
