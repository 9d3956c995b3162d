// SPDX-License-Identifier: Apache-2.0
/// \file Runs a program for real: on TCP, the disk and the clock of this host.
#pragma once

#include "actors/client.hpp"
#include "actors/program/context.hpp"
#include "actors/replica.hpp"

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix {

/// The settings of `run`.
struct run_options {
  /// How the program reaches its cluster.
  /// `callback_threads` and `task_grace` are ignored. After `connect_timeout` without a session the
  /// log says why, and the program goes on waiting.
  client_options client = {};
  std::string name = {};       ///< `context::name`; empty: that of the replica, or of the host
  std::string directory = {};  ///< `context::directory`; empty: the program has no files
  /// Gets the lines of the log, on the program's thread. Empty: they go to standard error.
  std::function<void(std::string_view line)> log = {};
  /// A program that has not returned this long after a stop request is terminated.
  std::chrono::milliseconds stop_timeout{10'000};
  /// SIGINT and SIGTERM request a stop, and a second one ends the program. An `asio::signal_set` of
  /// yours hears them too. Afterwards a signal that is in no such set has its default action.
  bool handle_signals = true;
  std::optional<future<void>> stop = {};  ///< requests a stop when it is ready
  /// The program has no session, and calls of handles fail. `client` must name no servers.
  bool without_cluster = false;
  /// The nodes of the system, for `context::hosts`. `context::self` is the entry with the program's
  /// name. Names and addresses are unique. Give all nodes the same list.
  std::vector<node_address> hosts = {};
  /// A file to which each `context::call` and its outcome append a line, for `atomix check`. The
  /// processes of one host may share it, also across restarts. Empty: calls are not recorded.
  std::string history = {};
};

/// Runs `program` on a thread of its own until it returns, then closes its session.
/// Errors: that of the program; invalid_argument – a wrong option; failed_precondition – the
/// cluster refuses it; internal – it threw, or `context::require` failed; deadline_exceeded,
/// cancelled – it was ended after a stop request; data_loss – the history could not be written.
[[nodiscard]] absl::Status run(const run_options& options, const program_function& program);

/// Runs `program` with a replica in this process. The session goes to that replica's cluster, with
/// its TLS files, unless `options.client` names servers. If the replica fails, a stop is requested.
/// Errors: also those of `replica::start` and `replica::wait`.
[[nodiscard]] absl::Status run(
    const replica_options& member, run_options options, const program_function& program);

/// Like the overload above, with a replica that you have started. The program may capture it, and
/// call `is_leader` or `admin_url`. Make calls that wait, such as `status` and `leave`, on another
/// thread, and take handles from the `context`. The replica is stopped at the end.
[[nodiscard]] absl::Status run(
    replica& running, run_options options, const program_function& program);

}  // namespace atomix
