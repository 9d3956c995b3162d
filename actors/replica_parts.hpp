// SPDX-License-Identifier: Apache-2.0
/// \file The state of a `replica`, for its sources.
#pragma once

#include "actors/admin_port.hpp"
#include "actors/assembly/directory_watch.hpp"
#include "actors/assembly/reachability_check.hpp"
#include "actors/assembly/replica_actors.hpp"
#include "actors/replica.hpp"
#include "actors/runtime/runtime.hpp"
#include "actors/session/session.hpp"

#include <atomic>
#include <mutex>

namespace atomix {

struct replica::parts {
  struct watches {
    std::optional<actors::reachability_check> leader;
    std::optional<actors::directory_watch> directory;
  };

  const fork_mark origin;
  replica_options options;
  promise<void> over{nullptr};
  const std::shared_ptr<std::atomic<bool>> is_leaving = std::make_shared<std::atomic<bool>>(false);
  std::string address;
  std::string admin_url;
  std::vector<net::address> servers;  // for its sessions; its own address first
  std::shared_ptr<net::tls_credentials> tls;
  std::shared_ptr<actors::applied_index> applied;
  // The mutex is held only briefly, and never during a call into the runtime, whose thread may need
  // it too.
  std::mutex mutex;  // guards what is below
  std::shared_ptr<actors::runtime> runtime;
  std::shared_ptr<actors::replica_actors> actors;
  std::shared_ptr<watches> watch;                        // used on the actors' thread
  std::shared_ptr<actors::session> session;              // opened on first use
  actors::user_queues queues;                            // of that session; never changes
  std::vector<std::weak_ptr<actors::session>> sessions;  // `session`, and those of `create`
  std::shared_ptr<actors::admin_port> admin;             // null: there is none
  bool stopped = false;

  /// Requires: `tls` is set, if the member has TLS.
  [[nodiscard]] absl::Status open_admin_port(const actors::log_sink& log);
  /// The source keeps the actors and their runtime alive. It is null after `stop`.
  [[nodiscard]] actors::status_source source_of_status();
  [[nodiscard]] absl::Status start_runtime(bool is_in_memory);
  enum class sharing : std::uint8_t { shared, separate };
  /// Returns a session. After `stop` it is one whose calls fail.
  [[nodiscard]] std::shared_ptr<actors::session> get_session(sharing which = sharing::shared);
  [[nodiscard]] actors::session_options options_of_sessions() const;
  /// Runs `task` on the actors' thread; false if the replica was stopped.
  bool call(const std::function<void(actors::replica_actors&)>& task);
  [[nodiscard]] actors::reachability_check::parts what_to_watch(
      const actors::replica_setup& setup) const;
};

}  // namespace atomix
