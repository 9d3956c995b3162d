// SPDX-License-Identifier: Apache-2.0
/// \file `atomix::shards`: spreads a fixed number of shards over the members of a group.
#pragma once

#include "resources/leadership/leadership.hpp"

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace atomix {

/// The settings of `shards`.
struct shard_options {
  /// The number of shards. All members must give the same. [1, 4096]
  std::size_t count = 0;
  /// This member's id in the group, such as its address. Empty: the cluster assigns one.
  std::string member = {};
};

/// Joins a group, and runs a function for each shard of this member. The parts are even to within
/// one, and as few shards as possible move. Each shard is a `leadership` over the lock
/// "GROUP/shard-N", so it starts at its new owner only after the old one has ended or expired.
/// Thread-safe. Move-only.
///
/// A member whose function keeps failing for all its shards leaves them to the other members, and
/// tries again after a pause that doubles from four seconds to about a minute.
///
/// The data of the group's members belongs to this class. Members with other data get no shard.
class shards {
 public:
  shards() = default;
  /// Joins `members` as a member of its own. `work` gets the number of a shard first, from 0. Calls
  /// for different shards run at the same time. If one ends by itself, it is made again.
  shards(const group& members, const shard_options& options, leader_function<std::size_t> work);
  /// Takes over the member, which goes on.
  shards(shards&&) noexcept = default;
  /// Ends the current member as the destructor does, then takes over that of `other`.
  shards& operator=(shards&& other) noexcept = default;
  shards(const shards&) = delete;
  shards& operator=(const shards&) = delete;
  /// Stops. Waits for functions that block, except for the caller.
  ~shards() = default;

  /// Hands each shard over when its function has ended, and then leaves the group. Does not wait.
  void stop() const;
  /// Ready when it has stopped, and all shards are given back or lost.
  /// Errors: as `leadership::ended`; invalid_argument – `count` is out of its range.
  [[nodiscard]] future<void> ended() const;
  /// The shards whose grants this member holds now, ascending.
  [[nodiscard]] std::vector<std::size_t> owned() const;
  /// For each shard, the id of the member that should own it. Empty while that is not known.
  [[nodiscard]] std::vector<std::string> owners() const;
  /// The shard of a key, as from `group_partitions::partition_of`. 0 if `count` is not valid.
  [[nodiscard]] std::size_t shard_of(std::string_view key) const;
  /// Why this member is not in the group, gets no shard, or a function has failed; otherwise ok.
  /// Refusals are also logged.
  [[nodiscard]] absl::Status last_error() const;

 private:
  struct owner;
  std::shared_ptr<owner> owner_;  // null: it is empty
};

}  // namespace atomix
