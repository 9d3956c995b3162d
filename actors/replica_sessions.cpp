// SPDX-License-Identifier: Apache-2.0
// A replica as a client of its own cluster.
#include "actors/client_options.hpp"
#include "actors/replica_parts.hpp"
#include "actors/runtime/reactor.hpp"
#include "actors/session/owner_calls.hpp"

namespace atomix {

actors::session_options replica::parts::options_of_sessions() const {
  actors::session_options made;
  made.servers = servers;
  made.cluster = options.cluster;
  made.label = default_label();
  made.timeout_ms = static_cast<std::uint64_t>(options.session_timeout.count());
  made.callbacks = queues.callbacks;
  made.notices = queues.notices;
  made.new_thread = queues.new_thread;
  made.time_of_day = actors::time_of_day;
  if (!options.insecure) made.check_listening = actors::listening_check(options.tls, servers);
  if (!options.own_reads) return made;
  made.read_from = servers.front();
  made.own_replica = actors->reader();
  made.turn_lock = runtime->turn_lock();
  return made;
}

std::shared_ptr<actors::session> replica::parts::get_session(sharing which) {
  if (origin.is_inherited()) return actors::inherited_session();
  std::shared_ptr<actors::runtime> host;
  {
    const std::lock_guard lock{mutex};
    if (session && which == sharing::shared) return session;
    if (stopped) return actors::ended_session();
    host = runtime;
  }
  std::shared_ptr<actors::session> found;
  // All first uses run on the actors' thread, so only one of them opens the session.
  host->call([&](caf::actor_system& system, const actors::world& world) {
    const std::lock_guard lock{mutex};
    if (which == sharing::shared) found = session;
    if (found || stopped) return;
    found = actors::start_session(system, world, options_of_sessions());
    if (which == sharing::shared) session = found;
    std::erase_if(sessions, [](const auto& each) { return each.expired(); });
    sessions.push_back(found);
  });
  return found ? found : actors::ended_session();
}

std::vector<std::string> replica::servers() const {
  std::vector<std::string> all(parts_->servers.size());
  std::ranges::transform(parts_->servers, all.begin(), &net::address::to_string);
  return all;
}

std::shared_ptr<invoker> replica::session() const {
  return parts_->get_session();
}

absl::StatusOr<std::shared_ptr<invoker>> replica::open_session() const {
  if (parts_->origin.is_inherited()) return inherited_by_fork();
  auto own = parts_->get_session(parts::sharing::separate);
  const session_state state = actors::wait_for_session(*own, parts_->options.session_timeout);
  if (state == session_state::connected) return own;
  if (state == session_state::closed)
    return absl::FailedPreconditionError("this member has stopped");
  return absl::UnavailableError("no session: " + own->server_errors());
}

future<std::vector<resource_name>> replica::resources() const {
  return resources_after("", 0);
}

future<std::vector<resource_name>> replica::resources_after(
    const std::string& after, std::size_t count, const std::string& prefix) const {
  return actors::resources_after(*session(), after, count, prefix);
}

future<bool> replica::exists(const std::string& name) const {
  return actors::resource_exists(*session(), name);
}

cluster_view replica::cluster() const {
  return parts_->get_session()->cluster();
}

session_state replica::state() const {
  return parts_->get_session()->state();
}

absl::Status replica::last_refusal() const {
  return parts_->get_session()->last_refusal();
}

void replica::on_state_change(state_listener listener) const {
  actors::notify_of_states(session(), std::move(listener));
}

}  // namespace atomix
