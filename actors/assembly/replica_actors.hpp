// SPDX-License-Identifier: Apache-2.0
/// \file Assembles the actors of one replica in a world, real or simulated.
#pragma once

#include "actors/base/member_status.hpp"
#include "actors/base/own_replica.hpp"
#include "actors/base/world.hpp"
#include "actors/rules/replica_setup.hpp"

#include <caf/fwd.hpp>

#include <absl/status/statusor.h>

#include <functional>
#include <memory>
#include <string>

namespace atomix::actors {

class replica_actors {
 public:
  /// Opens the data directory, listens, spawns the actors. Blocks for as long as recovery takes.
  /// Errors: those of `raft::log::open` and `net::transport::listen`; invalid_argument for a setup
  /// that contradicts itself.
  [[nodiscard]] static absl::StatusOr<std::unique_ptr<replica_actors>> start(
      caf::actor_system& system, const world& world, const replica_setup& setup);

  replica_actors() = default;
  replica_actors(const replica_actors&) = delete;
  replica_actors& operator=(const replica_actors&) = delete;
  /// Only on the actors' thread, before the system ends or after its actors are gone.
  virtual ~replica_actors() = default;

  [[nodiscard]] virtual net::address listening_on() const = 0;
  /// A copy that the node publishes whenever term, leader or role changes.
  [[nodiscard]] virtual const replica_view& view() const = 0;
  /// If this replica leads, another one takes over. `done` gets the outcome once, on the actors'
  /// thread; it does not if they end before.
  virtual void hand_over(std::function<void(const absl::Status&)> done) = 0;
  /// `done` gets the status as above.
  virtual void report(const status_scope& scope, std::function<void(member_status)> done) = 0;
  /// Before an orderly stop with balancing: `done` is called as above, when a spare has taken its
  /// vote or none can.
  virtual void retire(std::function<void()> done) = 0;
  /// It may outlive this object.
  [[nodiscard]] virtual direct_reader reader() const = 0;
  /// For its status.
  virtual void note_directory(bool is_gone) = 0;
  /// Stops because of an exception, and tells `replica_setup::on_failure`.
  virtual void abort(const std::exception_ptr& thrown) = 0;
  /// Ends the actors in order: no new work, connections closed.
  virtual void stop() = 0;
};

}  // namespace atomix::actors
