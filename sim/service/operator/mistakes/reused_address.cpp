// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/mistakes/reused_address.hpp"

#include <set>
#include <string>
#include <utility>

namespace atomix::sim {

// A member whose log began in format 1 is not certain of its cluster right after a start.
void reused_address::begin(const fault& f) {
  const cluster& c = context_.cluster;
  if (c.options().format_1 != 0) return;
  context_.when(
      [this, &c] { return context_.is_settled() && c.leader(); },
      f.start + f.duration / 4,
      [this, &c, f] { start_stranger(f, c.leader().value_or(0)); });
}

void reused_address::start_stranger(const fault& f, std::size_t leader) {
  cluster& c = context_.cluster;
  const net::address taken = c.members()[leader].address;
  const std::string uuid = context_.new_uuid();
  stranger_ = found_other_cluster(
      context_,
      c.setup_for({c.members()[leader].name, {context_.new_address().host, taken.port}}),
      uuid);
  if (!stranger_->start_or_report(this)) return;
  // The other clients were given this address, so without a session they may use it.
  std::set<host_id> told{context_.host()};
  for (std::size_t i = 0; i < c.clients(); ++i)
    told.insert(c.host_of_client(i));
  c.traffic().keep_newcomers_from(stranger_->id(), std::move(told));
  c.traffic().expect_stranger(uuid);
  // A member with an empty disk would have no cluster to compare with.
  c.reserve_members(true);
  context_.network.names().mislead(taken.host, operator_name);
  context_.announce(
      f,
      {{leader}, "shares its address with another cluster"},
      has_changed(context_.network.counts().dials_misled));

  actors::session_options options = client_options_for(c);
  options.servers = {c.members()[(leader + 1) % c.replicas()].address};
  options.timeout_ms = 500;
  if (!client_host_) client_host_ = context_.add_host("visitor");
  client_ = std::make_unique<standalone_client>(context_, options, "", client_host_);
  context_.world.at(f.start + f.duration, process_id{}, [this, taken] {
    context_.network.names().update(taken.host);
    client_.reset();
    stranger_.reset();
    context_.cluster.reserve_members(false);
  });
}

void reused_address::applied(node_id /*node*/, const actors::applied_state& now) {
  if (now.sessions != 0) {
    context_.report(
        "clusters stay apart", "a client has followed a redirect into another cluster", "clients");
  }
}

}  // namespace atomix::sim
