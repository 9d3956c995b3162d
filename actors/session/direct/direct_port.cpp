// SPDX-License-Identifier: Apache-2.0
#include "actors/session/direct/direct_port.hpp"

#include "actors/base/parse.hpp"

#include <chrono>
#include <map>
#include <utility>

namespace atomix::actors {
namespace {

using direct_self = direct_actor::stateful_pointer<direct_state>;

/// The destructor closes all connections, including those that the actor does not know yet.
class direct_handler final : public forwarding_handler<direct_actor> {
 public:
  direct_handler(const direct_actor& to, net::transport& network)
      : forwarding_handler(to), to_(caf::actor_cast<caf::weak_actor_ptr>(to)), network_(network) {}
  ~direct_handler() override {
    for (const auto& [c, has_frames] : open_)
      network_.close(c);
  }
  void opened(net::connection_id c, const std::string& remote) override {
    open_.emplace(c, false);
    forwarding_handler::opened(c, remote);
  }
  // The transport forgets the principal when the connection closes, which may be before the actor
  // runs. The frames would then pass for those of a sender without TLS.
  void received(net::connection_id c, std::vector<net::frame> frames) override {
    const auto known = open_.find(c);
    if (!frames.empty() && known != open_.end() && !std::exchange(known->second, true)) {
      std::string principal = network_.principal(c);
      if (const auto to = caf::actor_cast<direct_actor>(to_); to && !principal.empty())
        caf::anon_send(to, peer_named{c, std::move(principal)});
    }
    forwarding_handler::received(c, std::move(frames));
  }
  void closed(net::connection_id c, const absl::Status& why) override {
    open_.erase(c);
    forwarding_handler::closed(c, why);
  }

 private:
  caf::weak_actor_ptr to_;
  net::transport& network_;
  std::map<net::connection_id, bool> open_;  // whether a frame has come
};

void wake_at(direct_self self, std::optional<std::uint64_t> deadline_ms) {
  if (!deadline_ms) return;
  const std::chrono::milliseconds due{*deadline_ms};
  self->state.next_timeout.set<direct_timeout>(self, direct_actor{self}, alarm::time_point{due});
}

void on_request(direct_self self, net::connection_id connection, wire::DirectRequest& request) {
  auto handle = self->state.services->admit(connection, request);
  if (!handle) return;
  const auto weak = caf::actor_cast<caf::weak_actor_ptr>(direct_actor{self});
  const auto reply = [weak, connection, id = request.id()](absl::StatusOr<std::string> result) {
    if (const auto to = caf::actor_cast<direct_actor>(weak))
      caf::anon_send(to, send_answer{connection, id, std::move(result)});
  };
  run_on(
      self->state.callbacks,
      [handle = std::move(handle),
       sender = self->state.services->principal_of(connection),
       content = std::move(*request.mutable_content()),
       reply] { handle(sender, content, reply); });
}

void on_frames(direct_self self, const inbound& in) {
  for (const net::frame& frame : in.frames) {
    if (frame.type == net::frame_type::direct_request) {
      if (auto r = parse<wire::DirectRequest>(frame)) on_request(self, in.connection, *r);
    } else if (frame.type == net::frame_type::direct_reply) {
      if (auto r = parse<wire::DirectReply>(frame))
        self->state.requests->on_reply(in.connection, *r);
    }
  }
}

absl::StatusOr<std::string> start_listening(direct_state& s, const std::string& address) {
  const auto local = net::parse_address(address);
  if (!local.ok()) return local.status();
  for (const net::address& each : s.listens_at) {
    if (each == *local || (local->port == 0 && each.host == local->host)) return each.to_string();
  }
  const auto bound = s.network->listen(*local, *s.handler);
  if (!bound.ok()) return bound.status();
  s.listens_at.push_back(*bound);
  return bound->to_string();
}

}  // namespace

direct_actor::behavior_type direct_behavior(
    direct_self self, net::transport* network, const std::shared_ptr<callback_queue>& callbacks) {
  auto& s = self->state;
  s.network = network;
  s.callbacks = callbacks;
  s.handler = std::make_unique<direct_handler>(direct_actor{self}, *network);
  auto* const services = &s.services.emplace(*network);
  auto* const requests = &s.requests.emplace(*network, *s.handler);
  return {
      [=](const inbound& in) { on_frames(self, in); },
      [=](send_request& order) { wake_at(self, requests->send(std::move(order), now_ms(self))); },
      [=](const send_answer& a) { services->answer(a.connection, a.id, a.result); },
      [=](const connection_opened& c) {
        if (!requests->on_opened(c.connection)) services->on_accepted(c.connection);
      },
      [=](const peer_named& peer) { services->on_named(peer.connection, peer.principal); },
      [=](const connection_closed& c) {
        services->on_closed(c.connection);
        requests->on_closed(c.connection, c.why);
      },
      [=](const direct_timeout& ring) {
        if (self->state.next_timeout.rings(ring))
          wake_at(self, requests->fail_overdue(now_ms(self)));
      },
      [=](const serve_requests& order) { services->serve(order.name, order.handle); },
      [=](const open_port& order) { order.done(start_listening(self->state, order.address)); },
  };
}

}  // namespace atomix::actors
