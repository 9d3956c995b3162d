// SPDX-License-Identifier: Apache-2.0
/// \file Where the clients of a workload are: hosts of the simulated cluster, or this process.
#pragma once

#include "actors/session/session.hpp"
#include "sim/world/engine/world.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace atomix::sim {

class client_hosts {
 public:
  client_hosts() = default;
  client_hosts(const client_hosts&) = delete;
  client_hosts& operator=(const client_hosts&) = delete;
  virtual ~client_hosts() = default;

  [[nodiscard]] virtual std::size_t clients() const = 0;
  using host_work = std::function<void(caf::actor_system&, const actors::world&)>;
  /// Calls `work` at once, with the actors and the network of the client.
  virtual void on_host(std::size_t client, const host_work& work) = 0;
  /// Opens a new session for the client. The caller drops any earlier one.
  [[nodiscard]] virtual std::shared_ptr<actors::session> open_session(std::size_t client) = 0;
  /// Whether the client opens a new session by itself after an expiry, without `open_session`.
  [[nodiscard]] virtual bool reopens_sessions(std::size_t /*client*/) const { return false; }
  [[nodiscard]] virtual process_id process_of_client(std::size_t client) const = 0;
  [[nodiscard]] virtual const std::string& name_of_client(std::size_t client) const = 0;
  /// The host name at which other clients reach this one.
  [[nodiscard]] virtual std::string reachable_name_of_client(std::size_t client) const {
    return name_of_client(client);
  }
  /// What the clock of its host shows, in milliseconds.
  [[nodiscard]] virtual std::uint64_t shown_to_client(std::size_t client) const = 0;
  /// Whether the client is paused or stalled, or just was, so that it may not know yet that its
  /// session has ended.
  [[nodiscard]] virtual bool is_behind(std::size_t /*client*/) const { return false; }
};

}  // namespace atomix::sim
