// SPDX-License-Identifier: Apache-2.0
/// \file The `context` of one session of a client. It is the class that `atomix::run` uses, so its
/// tasks, its deadlines and its close are those of users.
#pragma once

#include "actors/program/running_program.hpp"
#include "sim/service/cluster/client_hosts.hpp"
#include "sim/world/engine/violations.hpp"

#include <cstddef>
#include <memory>

namespace atomix::sim {

/// The program runs until `finish`, also after a request to stop. It has no files and no datagrams.
/// Requires: `setup` has the session.
[[nodiscard]] std::unique_ptr<actors::running_program> start_client_context(
    client_hosts& hosts, std::size_t client, findings& found, actors::program_setup setup);

}  // namespace atomix::sim
