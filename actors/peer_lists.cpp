// SPDX-License-Identifier: Apache-2.0
#include "actors/peer_lists.hpp"

#include "net/wire.pb.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

// What the operator said of its address comes before what the log says: it may have moved.
std::vector<net::address> addresses_of(const peers_state& s, const known_member& m) {
  std::vector<net::address> found;
  for (const member& listed : s.setup.members)
    if (listed.name == m.name) found.push_back(listed.address);
  const auto recorded = net::parse_address(m.address);
  if (recorded.ok() && std::find(found.begin(), found.end(), *recorded) == found.end())
    found.push_back(*recorded);
  return found;
}

void list(peers_self self, const std::string& key, const peer_link& wanted) {
  auto& s = self->state;
  const auto [link, fresh] = s.links.try_emplace(key, wanted);
  if (!fresh) {
    // What it said of itself is newer.
    for (const net::address& at : wanted.addresses) {
      auto& known = link->second.addresses;
      if (std::find(known.begin(), known.end(), at) == known.end()) known.push_back(at);
    }
    if (!is_connected_here(s, link->second.id)) expect(self, link->second, wanted.id);
  }
  link->second.is_listed = true;
  if (fresh) dial(self, key);
}

void list_member(peers_self self, const known_member& m) {
  auto& s = self->state;
  if (m.name == s.setup.name) return;
  peer_link wanted{m.name, s.outside.seed ^ id_of(m.name).value()};
  wanted.id = m.id;
  wanted.addresses = addresses_of(s, m);
  if (!wanted.addresses.empty()) list(self, m.name, wanted);
}

// By its name, so that it is not dialled twice.
bool is_known_address(const peers_state& s, const net::address& at) {
  return std::any_of(s.links.begin(), s.links.end(), [&](const auto& each) {
    const auto& addresses = each.second.addresses;
    return !each.second.name.empty()
           && std::find(addresses.begin(), addresses.end(), at) != addresses.end();
  });
}

}  // namespace

// Another one is in that place: it listens only to who means it.
void expect(peers_self self, peer_link& link, node_id id) {
  if (link.id == id || link.is_sure) return;
  link.id = id;
  if (link.up) introduce(self, link);
}

// Whom this member is to be connected to, and nobody else.
void list_all(peers_self self) {
  auto& s = self->state;
  for (auto& [key, link] : s.links)
    link.is_listed = false;
  const auto is_told = [&s](const known_member& m) {
    return std::any_of(
        s.told.begin(), s.told.end(), [&](const known_member& t) { return t.name == m.name; });
  };
  for (const known_member& m : s.known.members)
    if (!is_told(m)) list_member(self, m);
  for (const known_member& m : s.told)
    list_member(self, m);
  for (const net::address& at : s.setup.join) {
    if (!s.known.mine.is_new || is_known_address(s, at)) continue;
    peer_link wanted{"", s.outside.seed ^ at.port};
    wanted.addresses = {at};
    list(self, at.to_string(), wanted);
  }
  forget_strangers(self);
}

// A newcomer was told of one member only, and must find the leader. Who was away may not know the
// leader at all, nor the leader where it is now.
void name_members(peers_self self, net::connection_id newcomer) {
  auto& s = self->state;
  if (s.known.mine.cluster.empty()) return;
  wire::ServerHello hello;
  hello.set_id(s.known.mine.id.value());
  for (const known_member& m : s.known.members) {
    wire::Member& member = *hello.add_members();
    member.set_id(m.id.value());
    member.set_name(m.name);
    member.set_address(m.address);
  }
  std::string bytes;
  net::append_frame(bytes, net::frame_type::server_hello, hello.SerializeAsString());
  s.outside.network->send(newcomer, std::move(bytes));
}

void on_members_named(peers_self self, net::connection_id connection, const net::frame& f) {
  auto& s = self->state;
  wire::ServerHello hello;
  const auto bytes = f.payload.view();
  const auto i = s.by_dialled.find(connection);
  if (i == s.by_dialled.end()) return;
  if (!hello.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return;
  // Lists may be older than who is there: members that hold different ones would be introduced to
  // one another without end.
  peer_link& link = s.links.at(i->second);
  expect(self, link, node_id{hello.id()});
  link.is_sure = true;
  s.told.clear();
  for (const wire::Member& m : hello.members())
    s.told.push_back({node_id{m.id()}, m.name(), m.address()});
  list_all(self);
}

}  // namespace atomix::actors
