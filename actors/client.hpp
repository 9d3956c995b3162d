// SPDX-License-Identifier: Apache-2.0
/// \file The public interface of a client: a process of its own, stateless, with a session.
#pragma once

#include "actors/admin/cluster_init.hpp"
#include "actors/base/cluster_view.hpp"
#include "actors/base/member_status.hpp"
#include "actors/base/session_label.hpp"

#include "net/tls_options.hpp"
#include "resources/handle/future.hpp"
#include "resources/handle/invoker.hpp"
#include "resources/handle/listening.hpp"

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace atomix {

/// The settings of `client::connect`. Only `servers` is required.
struct client_options {
  /// "host:port" of any members, at least one; the others are learned from them.
  std::vector<std::string> servers;
  /// Name of the cluster; empty: that of the first cluster that answers.
  std::string cluster;
  /// The cluster expires this client's session after this long without contact. [500 ms, 1 h]
  std::chrono::milliseconds session_timeout{5000};
  /// How long `connect` waits for a session. A later `connect` may succeed.
  std::chrono::milliseconds connect_timeout{5000};
  /// Calls beyond this many outstanding ones, or beyond 32 MiB, fail with resource_exhausted.
  /// [1, 65'536]: the cluster remembers as many answers of a session.
  std::size_t outstanding_max = 65'536;
  /// True: after an outage longer than `session_timeout`, the client opens a new session, and
  /// handles and listeners continue in it. What the old session held, such as locks, is lost, and
  /// the handles report that through `on_lost`. False: expiry is final, and all later calls fail.
  bool reopen_session = true;
  /// False: callbacks run on the thread that keeps the session alive. That saves two threads, but
  /// little time. They must not take long, and waiting for a future throws. If one stalls that
  /// thread until the session is lost, `on_lost` is called on another.
  bool callback_threads = true;
  /// This client's certificate, and the authorities that it trusts. By default TLS is off.
  tls_options tls = {};
  /// Closing the client stops its workers and leaders, and waits this long for them. Unfinished
  /// tasks then return to their queue, and the attempt does not count. If a leader's function still
  /// runs, the session is left to expire.
  std::chrono::milliseconds task_grace{10'000};
  /// True: the client closes as soon as the cluster refuses it, see `client::last_refusal`. False:
  /// it keeps trying, because a certificate may be renewed or a rule added.
  bool end_if_refused = false;
  /// "host:port" of the member that answers this client's queries: `sequential` and `local` ones
  /// also without a leader. If it cannot answer, the leader does. Empty: always the leader.
  /// If no session opens within a second and that member answers, `connect` returns without one.
  std::string read_from = {};
  /// The text shown next to this client's sessions, to operators and to readers of the resources
  /// that it uses. At most 200 bytes; control characters become spaces. Empty: "program@host:pid".
  std::string label = {};
  /// Runs continuations, listeners and handlers in place of the client's callback thread. It gets
  /// one job at a time, on any thread, and must queue it without blocking. Jobs keep the order of
  /// the log. Listeners of losses and of session states, and stop tokens, do not use it.
  /// Requires: it works until the client is destroyed.
  std::function<void(std::function<void()> job)> executor = nullptr;
  /// Gets the client's log: changes of the session's state, and errors of callbacks. `level` is
  /// "info", "warning" or "error". It runs on the event loop, and must not block. Null: errors go
  /// to standard error.
  std::function<void(std::string_view level, std::string_view line)> log = nullptr;
};

/// A session with a cluster, kept alive by a thread of its own. Thread-safe. Move-only.
///
/// Callbacks (continuations of futures, listeners) run on another thread, one at a time, in the
/// order of the log; they may wait, also for futures. Listeners for losses and session states run
/// on a third thread (unless `callback_threads` is off), and on further threads while such a
/// listener blocks. What a callback throws is written to standard error, and the client goes on.
///
/// In the child of a `fork`, its calls fail and it holds nothing: connect again there.
class client {
 public:
  /// Connects and opens a session.
  /// Errors: invalid_argument – a malformed address; failed_precondition – the servers refuse us
  ///         (another cluster, TLS, no rule), at once; unavailable – no session in time; each with
  ///         every server's own reason; resource_exhausted – the process lacks threads or
  ///         descriptors at the moment.
  [[nodiscard]] static absl::StatusOr<client> connect(const client_options& options);
  /// Same, with defaults: `connect("127.0.0.1:5001,127.0.0.1:5002")`.
  [[nodiscard]] static absl::StatusOr<client> connect(std::string_view servers);
  /// Like `connect`, but returns at once: see `connected`. Calls wait for the session for at most
  /// `session_timeout`. Errors: invalid_argument, resource_exhausted – as for `connect`.
  [[nodiscard]] static absl::StatusOr<client> start(const client_options& options);
  /// Ready when the client is connected. Errors: failed_precondition – it is closed, or was
  /// refused; unavailable – `connect_timeout` has passed since this call, and the client goes on
  /// trying.
  [[nodiscard]] future<void> connected() const;
  /// Opens another session with the same options, and waits for it. It shares this client's
  /// threads, which is cheaper than `connect`.
  /// Errors: as `connect`.
  [[nodiscard]] absl::StatusOr<client> another() const;

  /// Takes over the session. The source may then only be destroyed or assigned to.
  client(client&&) noexcept;
  /// Takes over the session of the source, and ends the previous one as `close` does. The source
  /// is left with that closed session.
  client& operator=(client&&) noexcept;
  client(const client&) = delete;
  client& operator=(const client&) = delete;
  /// Closes the session. Waits for running tasks (`task_grace`), up to a second for the cluster to
  /// confirm, and for running callbacks. Does not wait if called from one of this client's
  /// callbacks.
  ~client();

  /// Returns a handle to the resource `name`, which is created on first use:
  /// `get<atomix::lock>("deploy")`. Handles are cheap, may outlive this object (their calls then
  /// fail) and may be used anywhere.
  template <class Handle>
  // NOLINTNEXTLINE(performance-unnecessary-value-param)
  [[nodiscard]] Handle get(std::string name) const {
    return Handle{session(), std::move(name)};
  }

  /// Returns a handle with its own session, which ends with the last copy of the handle. Two lock
  /// handles made this way therefore compete. Waits for the session.
  /// Errors: as `connect`.
  template <class Handle>
  [[nodiscard]] absl::StatusOr<Handle> create(std::string name) const {
    const absl::StatusOr<std::shared_ptr<invoker>> own = open_session();
    if (!own.ok()) return own.status();
    return Handle{*own, std::move(name)};
  }

  /// The names and types of all resources. For very many, use `resources_after`.
  [[nodiscard]] future<std::vector<resource_name>> resources() const;
  /// Whether the cluster has a resource of this name, of any type. Does not create it.
  [[nodiscard]] future<bool> exists(const std::string& name) const;
  /// Returns, in order, up to `count` resources whose names begin with `prefix` and sort after
  /// `after`; 0: all. Use it to page through long lists. The pages are not one consistent snapshot.
  [[nodiscard]] future<std::vector<resource_name>> resources_after(
      const std::string& after, std::size_t count, const std::string& prefix = {}) const;
  /// Returns the labels of those `sessions` that use the resource `name`. Without `sessions`: the
  /// labels of its holder or leader, of the members of a group, or of the first six sessions that
  /// hold it or wait at a barrier. At most 10,000. Empty if this client may not read it.
  [[nodiscard]] future<std::vector<labelled_session>> labels_at(
      const std::string& name, const std::vector<session_id>& sessions = {}) const;

  /// A live view of the cluster's members and its leader.
  [[nodiscard]] cluster_view cluster() const;

  /// The state of the session, as this client last saw it: `expired` once its deadline has passed.
  /// Sends no request.
  [[nodiscard]] session_state state() const;
  /// Why the cluster refuses this client; ok if there was no refusal since the client was last
  /// connected. unauthenticated: the leader rejects its certificate, or TLS fails with most
  /// servers; permission_denied: it has no access rule; failed_precondition: its addresses lead to
  /// a cluster of another name. Calls that wait for the next session fail with this error.
  [[nodiscard]] absl::Status last_refusal() const;
  /// The last session of this client that an administrator has closed; none if the client knows of
  /// no such session. Such a session counts as expired here. The cluster keeps what it holds until
  /// its timeout, or until this client is closed.
  [[nodiscard]] session_id closed_by_administrator() const;
  /// Calls `listener` at once with the current state, and again at each change. It does not wait
  /// behind other running callbacks.
  void on_state_change(state_listener listener) const;
  /// Like `on_state_change`, but only until the result is destroyed.
  [[nodiscard]] listening watch_state(state_listener listener) const;
  /// Ends the session, so that everything bound to it (locks, candidacies) is released at once.
  /// Tasks that its workers are doing may finish first: see `task_grace`.
  void close();

  /// The session, to pass to the constructor of a handle.
  [[nodiscard]] std::shared_ptr<invoker> session() const;

 private:
  struct parts;
  explicit client(std::unique_ptr<parts> p);
  static absl::StatusOr<client> open(std::unique_ptr<parts> p);
  [[nodiscard]] absl::StatusOr<std::shared_ptr<invoker>> open_session() const;
  std::unique_ptr<parts> parts_;
};

}  // namespace atomix
