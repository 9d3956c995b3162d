// SPDX-License-Identifier: Apache-2.0
/// \file What a node sees at its start: its variables, its hosts, and its first data.
#pragma once

#include "sim/guest/kernel/kernel_setup.hpp"
#include "sim/guest/roles/verdicts/failure_places.hpp"
#include "sim/guest/settings/role_settings.hpp"
#include "sim/world/plans/run_hosts.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::guest {

/// What the command `prepare` has printed. It runs only once, so each run judges this.
struct preparation {
  struct failure {
    std::string claim;
    std::string sentence;
    failure_place place = {};
  };

  std::optional<failure> violation;  ///< the first
  std::set<std::string> assertions;  ///< their lines
};

[[nodiscard]] std::vector<named_host> names_of(const std::vector<sim::user_node>& nodes);
/// Returns the setup for the node's command, without its disks, network, clocks and callbacks.
[[nodiscard]] kernel_setup setup_of(
    const role_settings& role, const std::vector<sim::user_node>& nodes, std::size_t node);
/// Returns what the role's `date` adds to the time of day.
[[nodiscard]] moment shift_of_date(const role_settings& role);
/// Gives `disk` the directory /data and the other volumes, with the prepared files. They are
/// durable. Errors: invalid_argument, with the output of a command that has failed without a
/// violation.
[[nodiscard]] absl::StatusOr<preparation> install_data(
    const role_settings& role,
    const std::vector<sim::user_node>& nodes,
    std::size_t node,
    sim::disk& disk);
/// Whether a shell ends with this status of `wait` if it cannot run a program.
[[nodiscard]] bool is_missing_command(int status);
/// Returns a text such as "SIGTERM".
[[nodiscard]] std::string name_of_signal(int signal);
/// Returns a text such as "exits with code 1", for a status of `wait`.
[[nodiscard]] std::string words_of_status(int status);

}  // namespace atomix::guest
