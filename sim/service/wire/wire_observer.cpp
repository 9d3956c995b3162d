// SPDX-License-Identifier: Apache-2.0
#include "sim/service/wire/wire_observer.hpp"

#include "actors/base/parse.hpp"
#include "sim/service/counts/conditional_checks.hpp"

#include "net/wire.pb.h"

#include <string>

namespace atomix::sim {
namespace {

bool is_denial(const net::frame& refusal) {
  const auto said = actors::parse<wire::Refusal>(refusal);
  return said && static_cast<absl::StatusCode>(said->code()) == absl::StatusCode::kPermissionDenied;
}

}  // namespace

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

// A member dials the leader in the event in which it gets the request for a relay.
void wire_observer::on_dial(const connection_end& dialling) {
  const bool is_for_request = last_request_ && last_request_->relay.process == dialling.process
                              && event_of_request_ == findings_.where().events();
  if (is_for_request) relayed_[dialling.id] = *last_request_;
  last_request_.reset();
}

const wire_observer::relayed_client* wire_observer::relayed_on(
    const connection_end& dialling) const {
  const auto found = relayed_.find(dialling.id);
  return found == relayed_.end() ? nullptr : &found->second;
}

void wire_observer::on_disturbance(const connection_end& sender, const connection_end& receiver) {
  const connection_end& dialling = sender.has_dialled() ? sender : receiver;
  const relayed_client* const relayed = relayed_on(dialling);
  gaps_.add(
      receiver, relayed == nullptr ? dialling.host : relayed->client.host, findings_.where().now());
}

void wire_observer::on_disturbed_traffic(const connection_end& receiver) {
  gaps_.note_traffic(receiver, findings_.where().now());
}

void wire_observer::on_frame(
    const connection_end& sender, const connection_end& receiver, const net::frame& f) {
  if (f.type == net::frame_type::relay_request) {
    heard_[receiver.id].is_relayed = true;
    last_request_ = {sender, receiver};
    event_of_request_ = findings_.where().events();
  }
  // What a relay passes on was judged when the leader sent it. Its own refusals are temporary.
  if (f.type == net::frame_type::refusal && !heard_at(sender).is_relayed)
    check_refusal(sender, receiver, f);
  if (f.type == net::frame_type::server_hello) on_server_hello(sender, receiver, f);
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

void wire_observer::on_server_hello(
    const connection_end& from, const connection_end& to, const net::frame& f) {
  if (relayed_on(to) != nullptr) count_checked(conditional::relayed_refusal);
  const std::string uuid = actors::parse<wire::ServerHello>(f).value_or({}).cluster_uuid();
  if (uuid.empty()) return;
  const bool is_relayed = heard_at(from).is_relayed;
  if (!is_relayed) refusals_.note_cluster(from.process, uuid);
  if (!clients_.contains(to.host)) return;
  // A relay may reach a second cluster. If its client used that, the log would lack the session.
  const bool is_exempt = strangers_.contains(uuid) || (is_relayed && refusals_.is_second(uuid));
  count_case(conditional::one_cluster, is_exempt);
  if (!is_exempt && cluster_uuid_.empty()) cluster_uuid_ = uuid;
  if (is_exempt || uuid == cluster_uuid_) return;
  const std::string text = "reaches the cluster " + uuid + " after " + cluster_uuid_;
  findings_.add("one cluster", text, findings_.where().name_of(to.process));
}

void wire_observer::note_greeting(heard& at, const net::frame& hello) const {
  const auto said = actors::parse<wire::PeerHello>(hello);
  if (!said || (at.greeted && at.meant == node_id{said->to()})) return;
  at.greeted = findings_.where().now();
  at.meant = node_id{said->to()};
}

/// A server may refuse what has not arrived as it was sent, or was meant for another host.
void wire_observer::check_refusal(
    const connection_end& refusing, const connection_end& refused, const net::frame& refusal) {
  const relayed_client* const relayed = relayed_on(refused);
  // A relay that has left the cluster is refused before it passes on a hello. Its client tries
  // again.
  const bool is_for_relay = relayed != nullptr && !heard_at(refusing).hello && is_denial(refusal);
  const bool is_exempt = refusing.is_disturbed() || refused.is_misled || is_for_relay
                         || (relayed != nullptr && gaps_.is_disturbed(relayed->relay.id));
  count_case(relayed == nullptr ? conditional::refusal : conditional::relayed_refusal, is_exempt);
  if (is_exempt) return;
  const process_id caller = relayed == nullptr ? refused.process : relayed->client.process;
  const auto wrong =
      refusals_.wrong_reason(refusing.process, caller, heard_at(refusing).hello, refusal);
  if (!wrong) return;
  findings_.add(
      "valid requests are served", "is refused: " + *wrong, findings_.where().name_of(caller));
}

}  // namespace atomix::sim
