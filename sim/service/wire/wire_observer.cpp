// SPDX-License-Identifier: Apache-2.0
#include "sim/service/wire/wire_observer.hpp"

#include "net/wire.pb.h"

#include <string>

namespace atomix::sim {

const wire_observer::heard& wire_observer::heard_at(const connection_end& end) const {
  static const heard nothing;
  const auto found = heard_.find(end.id);
  return found == heard_.end() ? nothing : found->second;
}

bool wire_observer::are_linked(host_id one, host_id other, sim_time then, node_id meant) const {
  return network_.has_connection(one, other, [&](const connection_end& accepted) {
    const heard& at = heard_at(accepted);
    return at.greeted && at.meant == meant && *at.greeted <= then;
  });
}

bool wire_observer::is_greeting_lost(host_id one, host_id other, node_id meant) const {
  return network_.has_connection(one, other, [&](const connection_end& accepted) {
    return heard_at(accepted).meant != meant && accepted.is_disturbed();
  });
}

void wire_observer::on_gap(const connection_end& sender, const connection_end& receiver) {
  gaps_.insert({sender.host, receiver.host});
  // A relay passes its gap on to a client, which may be on any host.
  const bool is_passed_on = heard_at(receiver).is_relayed || heard_at(sender).is_relayed;
  for (host_id host = 0; is_passed_on && host < network_.paths().hosts(); ++host)
    gaps_.insert(host);
}

void wire_observer::on_frame(
    const connection_end& sender, const connection_end& receiver, const net::frame& f) {
  if (f.type == net::frame_type::relay_request || f.type == net::frame_type::relayed_client)
    heard_[receiver.id].is_relayed = true;
  if (f.type == net::frame_type::refusal && !heard_at(sender).is_relayed)
    check_refusal(sender, receiver, f);
  if (f.type == net::frame_type::server_hello) {
    refusals_.note_server_hello(sender.process, f);
    if (on_server_hello_) on_server_hello_(receiver.host, f);
  }
  if (f.type > net::frame_type::client_hello) return;
  if (f.type == net::frame_type::peer_hello) note_greeting(heard_[receiver.id], f);
  if (f.type == net::frame_type::peer_hello || f.type == net::frame_type::client_hello)
    heard_[receiver.id].hello = f;
  const auto kept = kept_from_.find(receiver.process);
  if (kept != kept_from_.end() && kept->second.contains(sender.host) && accepts_any_cluster(f))
    network_.deafen(receiver);
  for (frame_watcher* const each : watchers_)
    each->on_frame({sender.host, receiver.host, sender.process, receiver.process, f});
}

void wire_observer::note_greeting(heard& at, const net::frame& hello) const {
  wire::PeerHello said;
  if (!said.ParseFromString(std::string(hello.payload.view()))) return;
  if (at.greeted && at.meant == node_id{said.to()}) return;
  at.greeted = findings_.where().now();
  at.meant = node_id{said.to()};
}

/// A server may refuse what has not arrived as it was sent, or was meant for another host.
void wire_observer::check_refusal(
    const connection_end& refusing, const connection_end& refused, const net::frame& refusal) {
  if (refusing.is_disturbed() || refused.is_misled) return;
  const auto wrong =
      refusals_.wrong_reason(refusing.process, refused.process, heard_at(refusing).hello, refusal);
  if (!wrong) return;
  findings_.add(
      "valid requests are served",
      "is refused: " + *wrong,
      findings_.where().name_of(refused.process));
}

}  // namespace atomix::sim
