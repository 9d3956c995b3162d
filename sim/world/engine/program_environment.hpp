// SPDX-License-Identifier: Apache-2.0
/// \file What the standard library gives a user's program in the simulator: its host's clocks,
/// and random numbers from the seed.
#pragma once

#include "sim/world/engine/time.hpp"

#include "raft/base/prng.hpp"

#include <cstdint>
#include <limits>
#include <string>

namespace atomix::sim {

class world;

/// The largest time that the clocks of `std::chrono` can show.
inline constexpr sim_time standard_time_max = std::numeric_limits<std::int64_t>::max();

/// The environment of one life of a user's process.
class program_environment {
 public:
  program_environment() = default;
  program_environment(const program_environment&) = delete;
  program_environment& operator=(const program_environment&) = delete;
  virtual ~program_environment() = default;

  /// The monotonic time. It never goes back until the host loses power.
  [[nodiscard]] virtual sim_time monotonic_ns() const = 0;
  /// The time since 1970 (UTC). It may go back.
  [[nodiscard]] virtual sim_time time_of_day_ns() const = 0;
  /// Advances both clocks, for a sleep or a wait that the world knows nothing of.
  virtual void skip_time(sim_duration length) = 0;
  /// Called for each read of a clock. After very many reads at one moment, each read takes time. So
  /// a loop that waits for a clock ends.
  virtual void on_clock_read() = 0;
  [[nodiscard]] virtual std::uint64_t draw() = 0;
  /// The state of `rand` and `random`.
  [[nodiscard]] virtual prng& c_generator() = 0;
  /// Reports a call that would leave the simulator. `what` follows the program's name, as in
  /// "starts a thread", and `stack` is shown to the user. Returns whether the call may go on: it
  /// may for `experiment::process`, which only gets a warning.
  virtual bool on_real_call(const std::string& what, const std::string& stack) = 0;
  /// True where only the simulator's own code runs, as for a guest, and after the program's end.
  [[nodiscard]] virtual bool may_change_real_files() const = 0;
  /// Like `on_real_call`, for a change of a real file. That never goes on.
  virtual void on_real_file(const std::string& what, const std::string& stack) = 0;
};

/// The environment of the program whose code runs on this thread now. Null: there is none.
/// Cost: no allocation, no lock and no system call.
[[nodiscard]] program_environment* running_environment();

/// The world that this thread runs; null if there is none. A signal handler may call it.
[[nodiscard]] const world* running_world();

/// While it lives, `running_environment` looks at the processes of this world, or returns `acting`
/// if that is not null.
class environment_scope {
 public:
  explicit environment_scope(const world& w, program_environment* acting = nullptr);
  environment_scope(const environment_scope&) = delete;
  environment_scope& operator=(const environment_scope&) = delete;
  ~environment_scope();

 private:
  const world* outer_;
  program_environment* outer_acting_;
};

}  // namespace atomix::sim
