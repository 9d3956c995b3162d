// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/peer_links.hpp"

#include "net/wire.pb.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

namespace atomix::actors {

void say(peers_self self, severity level, const std::string& sentence) {
  self->state.world.log(level, sentence);
}

void dial(peers_self self, const std::string& key) {
  auto& s = self->state;
  auto& link = s.links.at(key);
  link.dialled = s.world.network->dial(link.address(), *s.handler);
  s.by_dialled[link.dialled] = key;
}

void redial_later(peers_self self, const std::string& key) {
  auto& link = self->state.links.at(key);
  link.redial = self->clock().now() + std::chrono::milliseconds{link.pause.next_ms()};
  self->scheduled_send(peers_actor{self}, link.redial, redial_due{key});
}

// Its greeting says that it is there: do not wait for the rest of a long pause. But if connections
// break at once on both sides, greetings must not follow each other without any pause.
void redial_now(peers_self self, const std::string& key) {
  auto& link = self->state.links.at(key);
  const auto now = self->clock().now();
  if (link.sped_up && now - *link.sped_up < useful_time) return;
  link.sped_up = now;
  link.pause.reset();
  if (link.dialled.is_none()) dial(self, key);
}

void introduce(peers_self self, const peer_link& link) {
  auto& s = self->state;
  wire::PeerHello hello;
  write(s.known.mine, hello);
  hello.set_cluster(s.setup.cluster);
  hello.set_to(link.id.value());
  hello.set_to_name(link.name);
  std::string bytes;
  net::append_frame(bytes, net::frame_type::peer_hello, hello.SerializeAsString());
  s.world.network->send(link.dialled, std::move(bytes));
}

void lost(peers_self self, const peer_down& what) {
  if (self->state.actors.node && !what.peer.is_none()) self->send(self->state.actors.node, what);
}

void complain(peers_self self, peer_link& link, const absl::Status& why) {
  std::string text = absl::StrCat(
      "no connection to ",
      link.name.empty() ? "the member" : link.name,
      " at ",
      link.address().to_string(),
      ": ",
      std::string(absl::StripSuffix(why.message(), ".")),
      "; trying again.");
  if (text == link.last_complaint) return;
  say(self, severity::warning, text);
  link.last_complaint = std::move(text);
}

void on_link_closed(peers_self self, net::connection_id dialled, const absl::Status& why) {
  auto& s = self->state;
  const auto i = s.by_dialled.find(dialled);
  if (i == s.by_dialled.end()) return;
  const std::string key = i->second;
  s.by_dialled.erase(i);
  auto& link = s.links.at(key);
  const bool was_up = std::exchange(link.up, false);
  const bool was_astray = std::exchange(link.is_astray, false);
  link.dialled = {};
  if (was_up && !was_astray && self->clock().now() - link.opened >= useful_time) {
    link.pause.reset();
    link.last_complaint.clear();
  }
  const absl::Status refusal = std::exchange(link.refusal, absl::OkStatus());
  if (!why.ok()) complain(self, link, refusal.ok() ? why : refusal);
  if (was_up) lost(self, {link.id, false});
  if (!was_up || was_astray || !refusal.ok()) ++link.next;
  redial_later(self, key);
}

void drop_connection(peers_self self, net::connection_id dialled, const absl::Status& why) {
  self->state.world.network->close(dialled);
  on_link_closed(self, dialled, why);
}

bool is_connected_here(const peers_state& s, node_id peer) {
  return std::any_of(s.accepted.begin(), s.accepted.end(), [&](const auto& other) {
    return other.second.said.id == peer;
  });
}

void forget_link(peers_self self, const std::string& key) {
  auto& s = self->state;
  const auto link = s.links.find(key);
  if (!link->second.dialled.is_none()) {
    s.world.network->close(link->second.dialled);
    s.by_dialled.erase(link->second.dialled);
  }
  s.links.erase(link);
}

// Who is known by a greeting alone is of no interest once that has ended.
void forget_strangers(peers_self self) {
  auto& s = self->state;
  std::vector<std::string> gone;
  for (const auto& [key, link] : s.links)
    if (!link.is_listed && !is_connected_here(s, link.id)) gone.push_back(key);
  for (const std::string& key : gone)
    forget_link(self, key);
}

}  // namespace atomix::actors
