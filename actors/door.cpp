// SPDX-License-Identifier: Apache-2.0
#include "actors/door.hpp"

#include "actors/peers.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>

#include <utility>

namespace atomix::actors {

door::door(
    caf::actor_system& system,
    peers_actor peers,
    gateway_actor gateway,
    const world& outside,
    const door_limits& limits)
    : peers_(std::move(peers)),
      gateway_(std::move(gateway)),
      outside_(outside),
      limits_(limits),
      patience_ends_(system, [this] { turn_away_the_silent(); }) {}

void door::show_out(net::connection_id connection) {
  outside_.network->close(connection);
  visitors_.erase(connection);
}

void door::shut() {
  shut_ = true;
  for (const auto& [until, stranger] : std::exchange(strangers_, {}))
    show_out(stranger);
  if (std::exchange(paused_, false)) outside_.network->resume_accepting();
}

void door::complain(const visitor& v, const absl::Status& why) const {
  if (outside_.log) {
    outside_.log(
        severity::warning,
        absl::StrCat(
            "refused ", v.remote, ": ", absl::StripPrefix(why.message(), v.remote + ": ")));
  }
}

void door::turn_away(net::connection_id connection, const visitor& v, const absl::Status& why) {
  complain(v, why);
  outside_.network->send(connection, refusal_frame(why));
  show_out(connection);
}

void door::opened(net::connection_id connection, const std::string& remote) {
  if (shut_) return outside_.network->close(connection);
  const auto until = patience_ends_.now() + limits_.patience;
  visitors_[connection] = {side::unknown, remote, until};
  strangers_.emplace(until, connection);
  patience_ends_.set(until);
  if (strangers_.size() < limits_.strangers_max || paused_) return;
  paused_ = true;
  outside_.network->pause_accepting();
}

void door::remove_stranger(net::connection_id connection, const visitor& v) {
  strangers_.erase({v.until, connection});
  if (!paused_ || strangers_.size() >= limits_.strangers_max) return;
  paused_ = false;
  outside_.network->resume_accepting();
}

void door::turn_away_the_silent() {
  const auto now = patience_ends_.now();
  while (!strangers_.empty() && strangers_.begin()->first <= now) {
    const net::connection_id silent = strangers_.begin()->second;
    const visitor& v = visitors_.at(silent);
    remove_stranger(silent, v);
    turn_away(
        silent,
        v,
        absl::DeadlineExceededError(
            absl::StrCat("no hello came within ", limits_.patience.count(), " ms")));
  }
  if (!strangers_.empty()) patience_ends_.set(strangers_.begin()->first);
}

void door::introduce(net::connection_id connection, visitor& v, const net::frame& first) {
  remove_stranger(connection, v);
  if (first.type == net::frame_type::peer_hello) {
    v.who = side::peer;
  } else if (first.type == net::frame_type::client_hello) {
    v.who = side::client;
    caf::anon_send(
        gateway_, connection_opened{connection, v.remote, outside_.network->principal(connection)});
  } else {
    turn_away(connection, v, absl::InvalidArgumentError("a hello must come first"));
  }
}

void door::received(net::connection_id connection, std::vector<net::frame> frames) {
  const auto i = visitors_.find(connection);
  if (i == visitors_.end() || frames.empty()) return;
  if (i->second.who == side::unknown) introduce(connection, i->second, frames.front());
  // `introduce` may have shown the visitor out.
  const auto v = visitors_.find(connection);
  if (v == visitors_.end()) return;
  if (v->second.who == side::peer) {
    caf::anon_send(peers_, inbound{connection, std::move(frames)});
  } else {
    caf::anon_send(gateway_, inbound{connection, std::move(frames)});
  }
}

void door::closed(net::connection_id connection, const absl::Status& why) {
  const auto i = visitors_.find(connection);
  if (i == visitors_.end()) return;
  const auto who = i->second.who;
  // It speaks another protocol, or its bytes were damaged.
  if (who == side::unknown && !absl::IsUnavailable(why)) complain(i->second, why);
  if (who == side::unknown) remove_stranger(connection, i->second);
  visitors_.erase(i);
  if (who == side::peer) caf::anon_send(peers_, connection_closed{connection, why});
  if (who == side::client) caf::anon_send(gateway_, connection_closed{connection, why});
}

void door::cannot_accept(const absl::Status& why) {
  if (outside_.log) outside_.log(severity::warning, std::string(why.message()));
}

}  // namespace atomix::actors
