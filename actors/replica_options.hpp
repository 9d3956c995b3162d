// SPDX-License-Identifier: Apache-2.0
/// \file Checks what a user asks of a replica, and translates it for the actors.
#pragma once

#include "actors/replica.hpp"
#include "actors/rules/replica_setup.hpp"

namespace atomix::actors {

/// Blocks while it looks up names.
/// Errors: invalid_argument.
[[nodiscard]] absl::StatusOr<replica_setup> setup_from(const replica_options& options);

/// Refuses a port of the member at `local` that other hosts could use without TLS, unless
/// `options.insecure` is set. Blocks while it looks up a name.
/// Errors: invalid_argument; those of a listener whose name cannot be looked up.
[[nodiscard]] absl::Status check_exposure(
    const replica_options& options, const net::address& local);

}  // namespace atomix::actors
