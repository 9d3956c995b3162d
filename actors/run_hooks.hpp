// SPDX-License-Identifier: Apache-2.0
/// \file `run` for tests on real processes, which watch a program and route its traffic through
/// their proxies.
#pragma once

#include "actors/program/program_observer.hpp"
#include "actors/run.hpp"

#include "net/datagrams.hpp"
#include "net/transport.hpp"

#include <functional>
#include <memory>

namespace atomix::actors {

struct run_hooks {
  node_address self = {};
  std::shared_ptr<program_observer> observer = std::make_shared<program_observer>();
  // Wrappers around TCP and UDP, which the program and its session use instead of the plain
  // transports. Null: no wrapper. A wrapper must not use the wrapped transport in its destructor.
  std::function<std::shared_ptr<net::transport>(net::transport&)> wrap_tcp = {};
  std::function<std::shared_ptr<net::datagram_transport>(net::datagram_transport&)> wrap_udp = {};
};

/// Returns `options` with the default name and log filled in.
[[nodiscard]] run_options with_defaults(run_options options);

/// Runs `program` with `hooks`. Unlike `run`, it ignores `options.history`, and does not check
/// `options.hosts`.
/// Requires: `options` has a name and a log.
[[nodiscard]] absl::Status run_with_hooks(
    const run_options& options, const program_function& program, const run_hooks& hooks);

}  // namespace atomix::actors
