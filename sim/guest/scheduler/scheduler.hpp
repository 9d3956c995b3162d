// SPDX-License-Identifier: Apache-2.0
/// \file Runs one thread at a time, from one system call to its next. The seed picks the thread.
#pragma once

#include "sim/guest/calls/call_table.hpp"
#include "sim/guest/scheduler/end_watch.hpp"
#include "sim/guest/scheduler/thread_holds.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

namespace atomix::guest {

/// A thread has used its processor time without a system call, or nothing ends its busy wait. The
/// text has its stack.
struct spinning_guest : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct stop_counts {
  std::uint64_t stops = 0;
  std::uint64_t clock_reads = 0;
  std::uint64_t stops_for_clock = 0;
  std::uint64_t busy_waits = 0;  ///< the stops for them
};

class scheduler {
 public:
  explicit scheduler(node_state& node);

  /// Lets one thread make a step. Returns false if all wait.
  /// Throws `tracing_error` and `spinning_guest`.
  bool step();
  /// Returns the first moment at which a wait ends by itself; `never` if there is none.
  [[nodiscard]] moment next_deadline() const;
  [[nodiscard]] const stop_counts& counts() const { return counts_; }
  [[nodiscard]] const end_watch& ends() const { return ends_; }
  /// Returns for how long, since the last call, no thread has run while one was late or held, or
  /// waited for a slow sync.
  [[nodiscard]] moment take_delay() { return std::exchange(delay_, 0); }

 private:
  bool try_step(thread& t);
  bool unpark_threads();
  /// Returns `never` if no thread is held.
  [[nodiscard]] moment end_of_first_hold() const;
  void park(thread& t);
  [[nodiscard]] word begin_call(thread& t);
  [[nodiscard]] word continue_call(thread& t, std::optional<siginfo_t>& signal);
  void finish_call(thread& t, word result);
  /// Returns true if another thread may run before this one returns from its call.
  [[nodiscard]] bool delays_return(thread& t, word number, word result);
  void delay(thread& t, late_return late);
  void end_delay(thread& t);
  void run(thread& t, bool passes_call);
  void charge(thread& t, int yields, moment most);
  [[nodiscard]] moment deadline_of(const waiting_call& call) const;

  node_state& node_;
  thread_holds holds_{node_};
  end_watch ends_{node_};
  moment delayed_until_ = 0;
  moment delay_ = 0;
  std::uint64_t switches_one_in_;
  pid_t last_ = 0;
  std::map<pid_t, std::string> shown_;  // the calls that are under way, if they are shown
  stop_counts counts_;
};

}  // namespace atomix::guest
