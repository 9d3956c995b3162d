// SPDX-License-Identifier: Apache-2.0
/// \file A member as a process: its life from start to signal.
#pragma once

#include "actors/replica.hpp"
#include "server/etcd/settings.hpp"

#include <cstdint>
#include <string>

namespace atomix::server {

enum class log_format : std::uint8_t { text, json };

struct server_settings {
  replica_options options;
  log_format logs = log_format::text;
  etcd::port_settings etcd;
};

/// Runs until SIGTERM or SIGINT (then stops in order; a second one ends the process at once) or
/// until the replica fails. Call it before the process has threads. Returns the exit code.
[[nodiscard]] int run_server(const server_settings& settings);

}  // namespace atomix::server
