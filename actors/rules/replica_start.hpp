// SPDX-License-Identifier: Apache-2.0
/// \file What a replica starts with: what it was told, and what its log says.
#pragma once

#include "actors/base/world.hpp"
#include "actors/rules/member_notes.hpp"
#include "actors/rules/membership_setup.hpp"
#include "actors/rules/replica_setup.hpp"

#include "raft/core/core.hpp"
#include "raft/storage/log.hpp"

#include <absl/status/status.h>

#include <cstdint>
#include <optional>
#include <string>

namespace atomix::actors {

[[nodiscard]] absl::Status check_members(const replica_setup& setup);
/// Refuses a start without a list of members or addresses to join, unless the data directory is
/// already in use.
[[nodiscard]] absl::Status check_start(const world& world, const replica_setup& setup);
[[nodiscard]] std::string fresh_uuid(std::uint64_t seed);

/// The first and the last configuration in the log, if it has any.
struct log_of_members {
  std::optional<raft::configuration> first;
  std::optional<raft::configuration> last;
};
[[nodiscard]] log_of_members configurations_in(const raft::recovered_state& recovered);

/// How the other members identify a member.
struct member_identity {
  node_id number;
  std::string uuid;
};

/// `uuid` and `made_in` are those of its data directory.
[[nodiscard]] absl::StatusOr<member_identity> identity_of(
    const std::string& name, const std::string& uuid, unsigned made_in, const member_notes& notes);

[[nodiscard]] raft::options core_options(
    const world& world,
    const replica_setup& setup,
    const raft::opened_log& found,
    const log_of_members& known,
    node_id self);

/// Reads the notes, and brings them up to date.
/// Errors: invalid_argument – a newcomer has no address that others can dial; failed_precondition –
/// the directory holds a cluster that was founded by mistake; those of the disk.
[[nodiscard]] absl::StatusOr<membership_setup> members_to_begin_with(
    const replica_setup& setup,
    const raft::opened_log& found,
    const log_of_members& known,
    const member_notes& notes,
    const log_sink& log);

/// Explains why a member with `note::duplicate` does not run, and the remedy.
[[nodiscard]] std::string second_cluster_text(
    const std::string& name, const std::string& other_cluster, const member_notes& notes);

/// Explains why a member with `note::copy` does not run, and the remedy.
[[nodiscard]] std::string copy_text(const std::string& name, const member_notes& notes);

/// Causes and remedy for a member with `note::wrong_state`.
inline constexpr const char* wrong_state_advice =
    "Its machine is not deterministic, the programs differ without a new version of the type, or "
    "the hardware is faulty. Correct that, move its data directory away, and start it with "
    "--no-new-cluster: it gets the state of the others";

/// 0.0.0.0 and :: mean "all interfaces" to a listener, and "this host" to a caller.
[[nodiscard]] bool is_wildcard(const std::string& address);

/// Returns a warning if the operator's list of members differs from the log's; empty if they agree.
[[nodiscard]] std::string compare_lists(const replica_setup& setup, const log_of_members& known);

}  // namespace atomix::actors
