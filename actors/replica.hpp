// SPDX-License-Identifier: Apache-2.0
/// \file The public interface of a replica: a stateful member of the cluster, with the client's
/// handles.
#pragma once

#include "actors/client.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace atomix {

namespace resources {
class machine_registry;
}  // namespace resources

struct replica_options {
  std::string name;  ///< this member's name, one of `members`
  /// The members of a new cluster, "name=host:port" or just "host:port" (which is then also the
  /// name): the same names on each. Later the cluster itself knows who they are, and this tells at
  /// most where they have moved.
  std::vector<std::string> members;
  std::string listen;              ///< "host:port"; empty: the member's own address
  std::string directory;           ///< data; made if absent
  std::string cluster = "atomix";  ///< nodes and clients of another cluster are refused
  /// A follower that hears nothing from its leader for this long asks for votes. Too short:
  /// elections under load; too long: slow recovery from a silent leader. [50 ms, 60 s]
  std::chrono::milliseconds election_timeout{400};
  std::chrono::milliseconds heartbeat{80};          ///< less than half of `election_timeout`
  std::chrono::milliseconds session_timeout{5000};  ///< of this replica's own session
  std::uint64_t segment_bytes = 64U << 20U;         ///< size of log files, [1 MiB, 1 GiB]
  /// False: the log is not synced. Survives a killed process, loses data in a power cut.
  bool sync = true;
  /// Types of resources beyond the catalog's, from resources/host/machine_registry.hpp; the same on
  /// every member. Null: the catalog.
  std::shared_ptr<const resources::machine_registry> machines;
  /// Sentences for the operator; empty: standard error, from `info` up. It also gets what
  /// callbacks of this replica's handles throw. What it throws itself goes to standard error.
  std::function<void(std::string_view severity, std::string_view sentence)> log;
  /// Addresses of members of a cluster that exists: this one joins it, with an empty directory.
  std::vector<std::string> join;
  /// With `join`: takes the place of this member, which must be away.
  std::string replace;
  std::string address;  ///< "host:port" where others reach it; empty: as `members` say, or `listen`
  tls_options tls = {};                         ///< the certificate must have the name `name`
  std::chrono::milliseconds slow_request{250};  ///< requests that take longer are logged; 0: none
  /// With an empty directory, never founds a cluster: waits until the other members take it in. Set
  /// it once the cluster exists. Otherwise members that lose their disks may found a second one.
  bool no_new_cluster = false;
  /// Compare the state with the other members, and stop if it differs from that of a majority.
  /// False: only for a machine whose replicas are known to differ, until that is corrected.
  bool compare_states = true;
  /// Run all calls of state machines on a thread of their own. Set it on all members if one call of
  /// a machine may take longer than a heartbeat: otherwise it causes elections. It costs
  /// throughput.
  bool machine_thread = false;
};

/// A running member. Thread-safe. Moves, does not copy.
class replica {
 public:
  /// Recovers the data directory, listens and joins the others. Does not wait for a leader.
  /// Errors: invalid_argument – options that contradict themselves; failed_precondition – data
  /// directory locked, another cluster's, or of other members; already_exists – port in use;
  /// data_loss – damaged log.
  [[nodiscard]] static absl::StatusOr<replica> start(const replica_options& options);

  replica(replica&&) noexcept;
  replica& operator=(replica&&) noexcept;
  replica(const replica&) = delete;
  replica& operator=(const replica&) = delete;
  /// As `stop`.
  ~replica();

  /// A handle, as with a client: of this replica's own session, opened on first use. If that
  /// expires, the next one is opened, and handles go on in it.
  template <class Handle>
  [[nodiscard]] Handle get(std::string name) const {
    return Handle{session(), std::move(name)};
  }
  /// After `stop`: one whose calls fail.
  [[nodiscard]] std::shared_ptr<invoker> session() const;

  [[nodiscard]] std::string address() const;  ///< where it listens
  [[nodiscard]] bool is_leader() const;
  /// Needs no leader. Errors: unavailable – stopped, or no answer within `patience`.
  [[nodiscard]] absl::StatusOr<member_status> status(
      std::chrono::milliseconds patience, const status_scope& scope = {}) const;
  /// Leaves in order: closes its own session, hands leadership over if it leads, and closes its
  /// connections; then the log. Data stay. Tasks that its workers are doing get 10 s to finish.
  void stop();
  /// Waits until the replica has failed (its disk, lack of memory, a state that differs), was
  /// removed from the cluster, or was stopped.
  /// Returns ok after `stop`, else why it failed.
  [[nodiscard]] absl::Status wait() const;

 private:
  struct parts;
  explicit replica(std::unique_ptr<parts> p);
  std::unique_ptr<parts> parts_;
};

}  // namespace atomix
