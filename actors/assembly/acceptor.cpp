// SPDX-License-Identifier: Apache-2.0
#include "actors/assembly/acceptor.hpp"

#include "actors/base/parse.hpp"
#include "actors/base/refusal.hpp"

#include "net/wire.pb.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>

#include <utility>

namespace atomix::actors {

acceptor::acceptor(
    caf::actor_system& system,
    peers_actor peers,
    gateway_actor gateway,
    const world& world,
    const acceptor_limits& limits)
    : peers_(std::move(peers)),
      gateway_(std::move(gateway)),
      world_(world),
      limits_(limits),
      hello_timer_(system, [this] { refuse_silent(); }) {}

void acceptor::close(net::connection_id id) {
  world_.network->close(id);
  connections_.erase(id);
}

void acceptor::shut() {
  shut_ = true;
  if (relays_ != nullptr) relays_->close_all();
  for (const auto& [until, silent] : std::exchange(awaiting_hello_, {}))
    close(silent);
  if (std::exchange(paused_, false)) world_.network->resume_accepting();
}

void acceptor::reopen(peers_actor peers, gateway_actor gateway) {
  while (!connections_.empty())
    close(connections_.begin()->first);
  peers_ = std::move(peers);
  gateway_ = std::move(gateway);
  shut_ = false;
}

void acceptor::complain(const connection& c, const absl::Status& why) const {
  world_.log(
      severity::warning,
      absl::StrCat("refused ", c.remote, ": ", absl::StripPrefix(why.message(), c.remote + ": ")));
}

void acceptor::refuse(net::connection_id id, const connection& c, const absl::Status& why) {
  complain(c, why);
  world_.network->send(id, refusal_frame(why));
  close(id);
}

void acceptor::opened(net::connection_id id, const std::string& remote) {
  if (shut_) return world_.network->close(id);
  const auto until = hello_timer_.now() + limits_.hello_timeout;
  connections_[id] = {side::unknown, remote, until, {}};
  awaiting_hello_.emplace(until, id);
  hello_timer_.set(until);
  if (awaiting_hello_.size() < limits_.awaiting_hello_max || paused_) return;
  paused_ = true;
  world_.network->pause_accepting();
}

void acceptor::stop_awaiting_hello(net::connection_id id, const connection& c) {
  awaiting_hello_.erase({c.until, id});
  if (!paused_ || awaiting_hello_.size() >= limits_.awaiting_hello_max) return;
  paused_ = false;
  world_.network->resume_accepting();
}

// The time that a connection has waited for this side does not count.
bool acceptor::excuse_delay(net::connection_id id, connection& c) {
  const auto held_back = world_.network->time_held_back(id);
  if (held_back <= c.excused) return false;
  awaiting_hello_.erase({c.until, id});
  c.until += held_back - std::exchange(c.excused, held_back);
  awaiting_hello_.emplace(c.until, id);
  return true;
}

void acceptor::refuse_silent() {
  const auto now = hello_timer_.now();
  while (!awaiting_hello_.empty() && awaiting_hello_.begin()->first <= now) {
    const net::connection_id silent = awaiting_hello_.begin()->second;
    connection& c = connections_.at(silent);
    if (excuse_delay(silent, c)) continue;
    stop_awaiting_hello(silent, c);
    refuse(
        silent,
        c,
        absl::DeadlineExceededError(
            absl::StrCat("no hello came within ", limits_.hello_timeout.count(), " ms")));
  }
  if (!awaiting_hello_.empty()) hello_timer_.set(awaiting_hello_.begin()->first);
}

void acceptor::introduce(net::connection_id id, connection& c, const net::frame& first) {
  stop_awaiting_hello(id, c);
  using enum net::frame_type;
  const auto request = first.type == relay_request && relays_ != nullptr
                           ? parse<wire::RelayRequest>(first)
                           : std::nullopt;
  if (first.type == peer_hello) {
    c.kind = side::peer;
  } else if (request && request->member() != relays_->own_name()) {
    c.kind = side::relay;
    relays_->open(id, c.remote, request->member());
  } else if (request || first.type == client_hello || first.type == relayed_client) {
    c.kind = side::client;
    const auto relayed = first.type == relayed_client ? std::optional{first} : std::nullopt;
    caf::anon_send(
        gateway_, connection_opened{id, c.remote, world_.network->principal(id), relayed});
  } else {
    refuse(id, c, absl::InvalidArgumentError("a hello must come first"));
  }
}

void acceptor::received(net::connection_id id, std::vector<net::frame> frames) {
  const auto i = connections_.find(id);
  if (i == connections_.end() || frames.empty()) return;
  if (i->second.kind == side::unknown) {
    introduce(id, i->second, frames.front());
    const net::frame_type first = frames.front().type;
    if (first == net::frame_type::relay_request || first == net::frame_type::relayed_client)
      frames.erase(frames.begin());
  }
  // `introduce` may have closed the connection.
  const auto c = connections_.find(id);
  if (c == connections_.end() || frames.empty()) return;
  if (c->second.kind == side::peer) {
    caf::anon_send(peers_, inbound{id, std::move(frames)});
  } else if (c->second.kind == side::relay) {
    relays_->on_frames(id, frames);
  } else {
    caf::anon_send(gateway_, inbound{id, std::move(frames)});
  }
}

void acceptor::closed(net::connection_id id, const absl::Status& why) {
  const auto i = connections_.find(id);
  if (i == connections_.end()) return;
  const auto kind = i->second.kind;
  // The caller speaks another protocol, or its bytes were damaged.
  if (kind == side::unknown && !absl::IsUnavailable(why)) complain(i->second, why);
  if (kind == side::unknown) stop_awaiting_hello(id, i->second);
  connections_.erase(i);
  if (kind == side::relay) relays_->on_closed(id);
  if (kind == side::peer) caf::anon_send(peers_, connection_closed{id, why});
  if (kind == side::client) caf::anon_send(gateway_, connection_closed{id, why});
}

void acceptor::cannot_accept(const absl::Status& why) {
  world_.log(severity::warning, std::string(why.message()));
}

}  // namespace atomix::actors
