// SPDX-License-Identifier: Apache-2.0
/// \file Starts real processes that have the machines and programs of a user's test. No program on
/// disk has those, so they are copies of this process. A process with threads cannot be copied
/// safely: so one copy is made first, and makes the others on request.
#pragma once

#include "actors/launch/process_launcher.hpp"
#include "sim/service/run/cluster_system.hpp"

#include <csignal>

namespace atomix::sim::real {

/// Ends the programs of a process, but not its replica.
inline constexpr int stop_programs_signal = SIGUSR1;

class forking_launcher final : public launch::process_launcher {
 public:
  /// Requires: no other thread of this process holds a lock that the programs need.
  forking_launcher(const cluster_description& about, const host_counts& hosts);
  ~forking_launcher() override;

  [[nodiscard]] absl::StatusOr<pid_t> start(const launch::local_process& what) override;
  [[nodiscard]] std::optional<int> reap(pid_t process) override;

 private:
  [[noreturn]] void serve(const cluster_description& about, const host_counts& hosts);
  [[nodiscard]] int ask(const std::string& request) const;

  int socket_ = -1;
  pid_t first_copy_ = -1;
};

}  // namespace atomix::sim::real
