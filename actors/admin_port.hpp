// SPDX-License-Identifier: Apache-2.0
/// \file The admin port of an embedded replica. `server/admin` implements it, and a program has it
/// if it links `atomix::server`.
#pragma once

#include "actors/replica.hpp"

#include <functional>
#include <memory>
#include <string>

namespace atomix::actors {

/// Returns the status of a running member. Any thread may call it, and it may block.
using status_source = std::function<absl::StatusOr<member_status>(
    std::chrono::milliseconds timeout, const status_scope& scope)>;

/// Serves until it is destroyed, on threads of its own.
class admin_port {
 public:
  admin_port() = default;
  admin_port(const admin_port&) = delete;
  admin_port& operator=(const admin_port&) = delete;
  virtual ~admin_port() = default;

  /// Listens at `replica_options::admin`. Returns the URL.
  [[nodiscard]] virtual absl::StatusOr<std::string> listen() = 0;
  /// Reports on the member from now on; before, it counts as starting. Call it once.
  /// Once `end` is ready, the member counts as dead, for that reason.
  virtual void watch(status_source member, future<void> end) = 0;
};

/// Requires: the TLS files of `options` are loaded, and it has a log.
using admin_port_maker = std::unique_ptr<admin_port> (*)(const replica_options& options);

}  // namespace atomix::actors

/// Weak, because this layer cannot link the server's. The flags of `atomix::server` ask for it.
extern "C" [[gnu::weak]] const atomix::actors::admin_port_maker atomix_admin_port;
