// SPDX-License-Identifier: Apache-2.0
/// \file The public interface of a replica: a stateful member of the cluster, with the client's
/// handles.
#pragma once

#include "actors/base/cluster_view.hpp"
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

/// Where a member keeps its log and snapshots.
enum class storage_kind : std::uint8_t {
  disk,    ///< in `replica_options::directory`; they survive a restart
  memory,  ///< for tests and caches: a member that restarts has lost all its data
};

/// The settings of `replica::start`. Most are also options of `atomix server`.
struct replica_options {
  std::string name;  ///< this member's name, one of `members`
  /// The members of a new cluster, "name=host:port" or just "host:port" (which is then also the
  /// name): the same list on each member. Once the cluster exists, it keeps its own list, and this
  /// option can only update addresses.
  std::vector<std::string> members;
  std::string listen;              ///< "host:port"; empty: the member's own address
  std::string directory;           ///< the data directory; created if absent
  std::string cluster = "atomix";  ///< nodes and clients of another cluster are refused
  /// A follower that hears nothing from its leader for this long asks for votes. Too short:
  /// elections under load; too long: slow recovery from a silent leader. [50 ms, 60 s]
  std::chrono::milliseconds election_timeout{400};
  std::chrono::milliseconds heartbeat{80};          ///< less than half of `election_timeout`
  std::chrono::milliseconds session_timeout{5000};  ///< of this replica's own session
  std::uint64_t segment_bytes = 64U << 20U;         ///< size of log files, [4 KiB, 1 GiB]
  /// False: the log is not synced. Survives a killed process, loses data in a power cut.
  bool sync = true;
  /// Resource types beyond the built-in ones, see resources/host/machine_registry.hpp. Must be the
  /// same on every member. Null: only the built-in types.
  std::shared_ptr<const resources::machine_registry> machines;
  /// Receives the log messages; empty: they go to standard error, from `info` up, and are dropped
  /// if that stays blocked. It must not block. It also receives the exceptions of callbacks of this
  /// replica's handles. Its own exceptions go to standard error.
  std::function<void(std::string_view severity, std::string_view sentence)> log;
  /// Addresses of members of an existing cluster, which this replica joins with an empty directory.
  std::vector<std::string> join;
  /// With `join`: the name of the member to replace, which must be down.
  std::string replace;
  std::string address;  ///< "host:port" where others reach it; empty: as `members` say, or `listen`
  tls_options tls = {};                         ///< the certificate must have the name `name`
  std::chrono::milliseconds slow_request{250};  ///< requests that take longer are logged; 0: none
  /// Members with empty directories wait for `replica::init`, or until a cluster takes them in.
  /// Only members that are all on loopback create a cluster by themselves, unless this is set.
  bool no_new_cluster = false;
  /// Compare the state with the other members, and stop if it differs from that of a majority.
  /// False: only for a machine whose replicas are known to differ, until that is corrected.
  bool compare_states = true;
  /// Run all calls of state machines on a thread of their own. Set it on all members if one call of
  /// a machine may take longer than a heartbeat: otherwise it causes elections. It costs
  /// throughput.
  bool machine_thread = false;
  /// The kind with which this member first joins. To change it later, see
  /// `administration::set_member_kind`.
  member_kind kind = member_kind::active;
  /// If not 0, the leader keeps this many voters and `backup_count` passive members, and makes all
  /// others reserves. The two options apply only if all members agree on them, and until
  /// `administration::set_balance` is called.
  std::uint64_t quorum_hint = 0;
  std::uint64_t backup_count = 0;  ///< passive members to keep; needs `quorum_hint`
  /// With `quorum_hint`: a spare replaces a voter that was silent, or accepted no entries, for this
  /// long. At least two election timeouts. The leader's value applies.
  std::chrono::milliseconds replace_after{300'000};
  storage_kind storage = storage_kind::disk;  ///< with `memory`, `directory` must be empty
  /// Members with empty directories create a cluster without `replica::init`, at any address. For
  /// tests: if it is set at a later start, members without their data create a second cluster.
  bool new_cluster = false;
  /// This replica answers the `sequential` and `local` queries of its own handles. False: the
  /// leader does.
  bool own_reads = true;
  /// A second name for `cluster` that clients may use. Members with another alias are refused. It
  /// is not stored, so a running cluster can get one, member by member. Empty: none.
  std::string cluster_alias = {};
  /// The pause between two passes that read all files again, to find damage. 0: there are none.
  std::chrono::milliseconds scrub_interval{300'000};
  /// Allows listening on an address that is not loopback although TLS is off, or only allowed.
  /// Whoever reaches that address can then read, change and delete all data.
  bool insecure = false;
  /// "[https://][HOST:]PORT" at which to serve health checks, metrics and the dashboard; a port
  /// alone means loopback. Empty: nowhere.
  std::string admin = {};
  /// Without TLS, show the dashboard to this machine also if `admin` is not on loopback.
  bool admin_local_page = false;
};

/// Reads a configuration file as `atomix server --config` does, on top of `defaults`. The keys
/// `etcd-*` and `log-format` are for that program, and ignored. The environment does not
/// count. Errors: not_found – it cannot be read; invalid_argument – with the line and what is
/// expected.
[[nodiscard]] absl::StatusOr<replica_options> read_replica_options(
    const std::string& path, replica_options defaults = {});

/// A running member. Thread-safe. Move-only.
class replica {
 public:
  /// Recovers the data directory, listens and joins the others. Does not wait for a leader.
  /// Errors: invalid_argument – options that contradict themselves, or an address that needs TLS or
  /// `insecure`; failed_precondition – data directory locked, another cluster's, or of other
  /// members; already_exists – port in use; unavailable – the admin port cannot be opened;
  /// data_loss – damaged log.
  [[nodiscard]] static absl::StatusOr<replica> start(const replica_options& options);

  /// Takes over the running member. The source may then only be destroyed or assigned to.
  replica(replica&&) noexcept;
  /// Takes over the member of the source, and stops the previous one. The source is left with that
  /// stopped member.
  replica& operator=(replica&&) noexcept;
  replica(const replica&) = delete;
  replica& operator=(const replica&) = delete;
  /// Shuts the replica down gracefully, by calling `stop`.
  ~replica();

  /// Returns a handle that uses this replica's own session, which is opened on first use. If the
  /// session expires, handles continue in a new one.
  template <class Handle>
  // NOLINTNEXTLINE(performance-unnecessary-value-param)
  [[nodiscard]] Handle get(std::string name) const {
    return Handle{session(), std::move(name)};
  }
  /// This replica's own session, for the constructor of a handle. After `stop` its calls fail.
  [[nodiscard]] std::shared_ptr<invoker> session() const;

  // The following functions behave like those of `client`.
  /// A handle with a session of its own: see `client::create`.
  /// Errors: unavailable – no session within `session_timeout`; failed_precondition – it has
  /// stopped.
  template <class Handle>
  [[nodiscard]] absl::StatusOr<Handle> create(std::string name) const {
    const absl::StatusOr<std::shared_ptr<invoker>> own = open_session();
    if (!own.ok()) return own.status();
    return Handle{*own, std::move(name)};
  }
  /// The names and types of all resources. For very many, use `resources_after`.
  [[nodiscard]] future<std::vector<resource_name>> resources() const;
  /// One page of that list: see `client::resources_after`.
  [[nodiscard]] future<std::vector<resource_name>> resources_after(
      const std::string& after, std::size_t count, const std::string& prefix = {}) const;
  /// Whether the cluster has a resource of this name, of any type. Does not create it.
  [[nodiscard]] future<bool> exists(const std::string& name) const;
  /// A live view of the cluster's members and its leader.
  [[nodiscard]] cluster_view cluster() const;
  /// The state of this replica's own session, not its Raft role.
  [[nodiscard]] session_state state() const;
  /// Why the cluster refuses this replica's own session: see `client::last_refusal`.
  [[nodiscard]] absl::Status last_refusal() const;
  /// Calls `listener` with the state of this replica's own session, now and at each change.
  void on_state_change(state_listener listener) const;

  /// The options with which it was started.
  [[nodiscard]] const replica_options& options() const;
  /// Where it listens.
  [[nodiscard]] std::string address() const;
  /// The URL of its admin port; empty without `replica_options::admin`.
  [[nodiscard]] std::string admin_url() const;
  /// Whether this member believes that it is the Raft leader. The answer may be stale: use an
  /// `election` to guard work. False after `stop`.
  [[nodiscard]] bool is_leader() const;
  /// Waits until local reads at this member show the log entry at `index`. Returns false if they do
  /// not within `timeout`.
  [[nodiscard]] bool wait_until_applied(index_t index, std::chrono::microseconds timeout) const;
  /// What this member knows about itself and the cluster.
  /// Needs no leader. Errors: unavailable – stopped, or no answer within `timeout`.
  [[nodiscard]] absl::StatusOr<member_status> status(
      std::chrono::milliseconds timeout, const status_scope& scope = {}) const;
  /// The addresses at which a client in this process finds the cluster, this member's first.
  [[nodiscard]] std::vector<std::string> servers() const;

  /// Creates the cluster of `replica_options::members`: see `init_cluster`. Call it on one
  /// member, when the user asks for a new cluster, and not at every start.
  [[nodiscard]] absl::StatusOr<init_outcome> init(
      std::chrono::milliseconds timeout = std::chrono::seconds{30}) const;

  /// Shuts down gracefully: closes its own session, hands leadership over if it leads, and closes
  /// its connections; then the log. The data is kept. Tasks that its workers are doing get 10 s to
  /// finish. With balancing, a voter also waits for up to ten election timeouts until a spare has
  /// its vote.
  void stop();
  /// Removes this member from the cluster, then stops it. Its data directory cannot be used again.
  /// With access rules its certificate must be an administrator's. After an error it keeps running.
  /// Errors: as `administration::remove_member`. After unavailable or deadline_exceeded it may yet
  /// be
  ///         removed.
  [[nodiscard]] absl::Status leave(std::chrono::milliseconds timeout = std::chrono::seconds{30});
  /// Waits until the replica has failed (its disk, lack of memory, a state that differs), was
  /// removed from the cluster, or was stopped.
  /// Returns ok after `stop` and `leave`, else why it failed.
  [[nodiscard]] absl::Status wait() const;

 private:
  struct parts;
  explicit replica(std::unique_ptr<parts> p);
  [[nodiscard]] absl::StatusOr<std::shared_ptr<invoker>> open_session() const;
  std::unique_ptr<parts> parts_;
};

}  // namespace atomix
