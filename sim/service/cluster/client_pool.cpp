// SPDX-License-Identifier: Apache-2.0
#include "sim/service/cluster/client_pool.hpp"

#include "sim/world/recording/recorder.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim {

void client_pool::start(world& w, network& n, wire_observer& traffic) {
  greetings_ = &n.greetings();
  for (std::size_t i = 0; i < options_.clients; ++i) {
    const std::string name = absl::StrCat("c", i + 1);
    client_state& added =
        *clients_.emplace_back(new client_state{{w, n, name, name, options_.drift_ppm}});
    if (recorder* const record = w.recording()) {
      record->add_lane(name, false);
      record->clock(added.box.host(), added.box.clock_at_start(), true);
    }
    added.box.start();
    traffic.add_client(added.box.host());
    added.actor_world.network = added.box.port();
    if (options_.clients_have_timers) added.actor_world.timer = added.box.timer();
    added.actor_world.log = log_to_trace(w, added.box.id());
  }
}

session_id client_pool::session_of(std::size_t i) const {
  const auto session = clients_[i]->newest.lock();
  return session == nullptr ? session_id{} : session->id();
}

bool client_pool::depends_on(std::size_t replica) const {
  if (options_.untold == 0 || ((options_.untold >> replica) & 1U) != 0) return false;
  for (std::size_t i = 0; i < clients_.size(); ++i)
    if (clients_[i]->sessions <= 1 && session_of(i).is_none()) return true;
  return false;
}

bool client_pool::is_connecting(std::size_t i) const {
  const auto session = clients_[i]->newest.lock();
  return session != nullptr && session->state() == session_state::connecting;
}

std::shared_ptr<actors::session> client_pool::open_session(std::size_t i) {
  client_state& m = *clients_[i];
  m.actor_world.seed = m.box.rng().next();
  ++m.sessions;
  greetings_->note_opened(m.box.id());  // a session that closes leaves the queues of busy servers
  actors::session_options options = session_options(m.sessions == 1);
  options.label = "client " + std::to_string(i);
  if (i < 64 && ((options_.member_readers >> i) & 1U) != 0)
    options.read_from = servers_[i % servers_.size()].address;
  auto session = actors::start_session(m.box.system(), m.actor_world, options);
  m.newest = session;
  return session;
}

actors::session_options client_pool::session_options(bool is_first_session) const {
  actors::session_options options;
  options.servers = known_servers(is_first_session);
  options.cluster = cluster_name;
  options.timeout_ms = options_.session_timeout_ms;
  options.outstanding_max =
      std::min<std::uint64_t>(options.outstanding_max, options_.sessions.replies_max);
  options.outstanding_bytes_max = options_.calls_bytes_max;
  options.frame_bytes_max = options_.frame_bytes_max;
  options.reopen = options_.clients_reopen != 0;
  return options;
}

/// From its second session on, a client knows all servers.
std::vector<net::address> client_pool::known_servers(bool is_first_session) const {
  std::vector<net::address> all;
  std::vector<net::address> some;
  for (std::size_t i = 0; i < servers_.size(); ++i) {
    all.push_back(servers_[i].address);
    if (((options_.untold >> i) & 1U) == 0) some.push_back(servers_[i].address);
  }
  return is_first_session && !some.empty() ? some : all;
}

}  // namespace atomix::sim
