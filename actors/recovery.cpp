// SPDX-License-Identifier: Apache-2.0
#include "actors/recovery.hpp"

#include "actors/assembly/snapshot_backup.hpp"
#include "actors/rules/missing_features.hpp"
#include "actors/rules/replica_start.hpp"
#include "actors/runtime/runtime.hpp"
#include "actors/state/replica_state.hpp"
#include "actors/surviving_directory.hpp"

#include "net/address.hpp"
#include "resources/access/machine.hpp"

#include "raft/storage/damage.hpp"
#include "raft/storage/files/posix_file_system.hpp"

#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix {
namespace {

std::string random_uuid() {
  return actors::fresh_uuid(actors::seed_of_process());
}

resources::machine_registry all_machines(const resources::machine_registry* given) {
  return resources::access::with_rules(given != nullptr ? *given : resources::builtin_machines());
}

absl::Status check_first_index(std::uint64_t above) {
  if (above < actors::first_index_max) return absl::OkStatus();
  return absl::InvalidArgumentError("The log must begin below 2^53: give a lower number.");
}

absl::Status check_restore_options(const restore_options& options) {
  if (const auto address = net::parse_address(options.address); !address.ok())
    return address.status();
  if (actors::is_wildcard(options.address)) {
    return absl::InvalidArgumentError(
        "Name the address where other machines reach this member, not all interfaces.");
  }
  if (options.name.empty() || options.name.find_first_of(",=") != std::string::npos) {
    return absl::InvalidArgumentError(
        "A name must not be empty, and must not contain a comma or an equals sign.");
  }
  return check_first_index(options.above);
}

absl::Status check_backup_loads(
    raft::file_system& backups, const restore_options& options, const raft::configuration& c) {
  const resources::machine_registry machines = all_machines(options.machines.get());
  const std::vector<std::string> missing = actors::missing_features(c, machines);
  if (missing.empty()) return actors::load_state(backups, options.backup, machines).status();
  return absl::FailedPreconditionError(
      absl::Substitute(
          "The backup uses '$0', which this program does not have. Restore it with a program that "
          "does.",
          absl::StrJoin(missing, "', '")));
}

}  // namespace

absl::StatusOr<std::uint64_t> recover(
    const recovery_options& options, const std::function<absl::Status(const survivor&)>& confirm) {
  if (auto s = check_first_index(options.above); !s.ok()) return s;
  if (!options.address.empty()) {
    if (const auto address = net::parse_address(options.address); !address.ok())
      return address.status();
  }
  const auto files = raft::posix_file_system();
  auto directory = actors::surviving_directory::open(
      *files, options.directory, all_machines(options.machines.get()));
  if (!directory.ok()) return directory.status();
  const survivor found = directory->summary();
  if (!found.damage.empty() && !options.accept_damage) return raft::damaged(found.damage);
  if (auto s = confirm(found); !s.ok()) return s;
  const actors::recovered_cluster as{
      random_uuid(),
      actors::first_index_above(std::max(found.last_index, options.above)),
      options.address};
  if (auto s = (*std::move(directory)).recover(as); !s.ok()) return s;
  return as.begins_behind.value();
}

absl::StatusOr<std::uint64_t> restore(const restore_options& options) {
  if (auto s = check_restore_options(options); !s.ok()) return s;
  // The backup may be read-only.
  const auto backups = raft::posix_file_system(raft::file_access::read);
  const auto found = actors::inspect_snapshot(*backups, options.backup);
  if (!found.ok()) return found.status();
  if (options.check_machines) {
    if (auto s = check_backup_loads(*backups, options, found->start.members); !s.ok()) return s;
  }
  const actors::restored_member as{
      options.directory,
      actors::restored_cluster_name(options.cluster, *found),
      options.name,
      options.address,
      random_uuid(),
      random_uuid(),
      actors::first_index_above(std::max(found->start.id.index.value(), options.above)),
      options.drop_rules};
  const auto files = raft::posix_file_system();
  if (auto s = actors::restore_snapshot(*backups, options.backup, *files, as); !s.ok()) return s;
  return as.begins_behind.value();
}

}  // namespace atomix
