// SPDX-License-Identifier: Apache-2.0
/// \file Assembles the actors of one replica in a world, real or simulated.
#pragma once

#include "actors/base/applied_index.hpp"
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
  /// Call these functions only on the actors' thread, before the system ends or after its actors
  /// are gone.
  virtual ~replica_actors() = default;

  [[nodiscard]] virtual net::address listening_on() const = 0;
  /// A copy that the node publishes whenever term, leader or role changes.
  [[nodiscard]] virtual const replica_view& view() const = 0;
  /// If this replica leads, transfers leadership. `done` is called once with the outcome, on the
  /// actors' thread, unless the actors end first.
  virtual void hand_over(std::function<void(const absl::Status&)> done) = 0;
  /// Collects the status. `done` is called as for `hand_over`.
  virtual void report(const status_scope& scope, std::function<void(member_status)> done) = 0;
  /// Prepares an orderly stop with balancing. `done` is called as for `hand_over`, once a spare has
  /// taken over this member's vote or none can.
  virtual void retire(std::function<void()> done) = 0;
  /// Returns a reader of the replica's state, which may outlive this object.
  [[nodiscard]] virtual direct_reader reader() const = 0;
  [[nodiscard]] virtual std::shared_ptr<applied_index> applied() const = 0;
  /// Records for the status whether the data directory is gone.
  virtual void note_directory(bool is_gone) = 0;
  /// Stops because of an exception, and tells `replica_setup::on_failure`.
  virtual void abort(const std::exception_ptr& thrown) = 0;
  /// Ends the actors in order: no new work, connections closed.
  virtual void stop() = 0;
  /// Like `stop`, and seals the log. `done` is called as for `hand_over`.
  virtual void close(std::function<void()> done) = 0;
};

}  // namespace atomix::actors
