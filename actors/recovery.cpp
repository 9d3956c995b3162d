// SPDX-License-Identifier: Apache-2.0
#include "actors/recovery.hpp"

#include "actors/assembly/snapshot_backup.hpp"
#include "actors/rules/replica_start.hpp"
#include "actors/runtime/runtime.hpp"
#include "actors/surviving_directory.hpp"

#include "net/address.hpp"
#include "resources/access/machine.hpp"

#include "raft/storage/posix_file_system.hpp"

#include <algorithm>
#include <utility>

namespace atomix {
namespace {

std::string random_cluster_uuid() {
  actors::runtime host;
  std::uint64_t seed = 0;
  host.call([&seed](caf::actor_system&, const actors::world& world) { seed = world.seed; });
  return actors::fresh_uuid(seed);
}

}  // namespace

absl::StatusOr<std::uint64_t> recover(
    const recovery_options& options, const std::function<absl::Status(const survivor&)>& confirm) {
  if (options.above >= actors::first_index_max)
    return absl::InvalidArgumentError("The log must begin below 2^53: give a lower number.");
  if (!options.address.empty()) {
    if (const auto address = net::parse_address(options.address); !address.ok())
      return address.status();
  }
  const auto files = raft::posix_file_system();
  auto directory = actors::surviving_directory::open(
      *files,
      options.directory,
      resources::access::with_rules(
          options.machines ? *options.machines : resources::builtin_machines()));
  if (!directory.ok()) return directory.status();
  const survivor found = directory->summary();
  if (auto s = confirm(found); !s.ok()) return s;
  const actors::recovered_cluster as{
      random_cluster_uuid(),
      actors::first_index_above(std::max(found.last_index, options.above)),
      options.address};
  if (auto s = (*std::move(directory)).recover(as); !s.ok()) return s;
  return as.begins_behind.value();
}

}  // namespace atomix
