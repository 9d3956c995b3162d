// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/peer_lists.hpp"

#include "net/wire.pb.h"

#include "raft/base/planted.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

using link_entry = std::map<std::string, peer_link>::iterator;

// What the operator said of its address comes before what the log says: it may have moved.
std::vector<net::address> addresses_of(const peers_state& s, const known_member& m) {
  std::vector<net::address> found;
  for (const member& listed : s.setup.members)
    if (listed.name == m.name && m.name != s.setup.name) found.push_back(listed.address);
  if (const auto recorded = net::parse_address(m.address); recorded.ok())
    found.push_back(*recorded);
  return found;
}

bool has_address(const peer_link& link, const net::address& at) {
  return std::find(link.addresses.begin(), link.addresses.end(), at) != link.addresses.end();
}

template <class Fits>
link_entry find_link(peers_state& s, Fits fits) {
  return std::find_if(
      s.links.begin(), s.links.end(), [&](const auto& each) { return fits(each.second); });
}

link_entry add_link(peers_state& s, const std::string& name, const net::address& at) {
  const std::uint64_t serial = ++s.links_made;
  peer_link link{name, s.world.seed ^ id_of(name).value() ^ serial};
  link.addresses = {at};
  link.is_listed = false;
  return s.links.emplace(absl::StrCat(serial), std::move(link)).first;
}

// No list names its number, and that node is not connected.
bool is_free(const peers_state& s, const peer_link& link) {
  const auto names_it = [&](const std::vector<known_member>& list) {
    return std::any_of(list.begin(), list.end(), [&](const auto& m) { return m.id == link.id; });
  };
  return link.id.is_none() || planted(bug::link_follows_name)
         || !(names_it(s.known.members) || names_it(s.told) || is_connected_here(s, link.id));
}

// The link with that number, else a free one of that name, else a new one, which is dialled. A
// member without a number is content with any link of its name. End: no address is known.
link_entry link_to(peers_self self, const known_member& m) {
  auto& s = self->state;
  auto found = find_link(s, [&](const peer_link& link) {
    return m.id.is_none() ? link.name == m.name : link.id == m.id;
  });
  if (found == s.links.end()) {
    found = find_link(
        s, [&](const peer_link& link) { return link.name == m.name && is_free(s, link); });
  }
  const std::vector<net::address> addresses = addresses_of(s, m);
  const bool is_new = found == s.links.end();
  if (is_new && addresses.empty()) return found;
  if (is_new) found = add_link(s, m.name, addresses.front());
  peer_link& link = found->second;
  for (const net::address& at : addresses)
    if (!has_address(link, at)) link.addresses.push_back(at);
  if (!m.id.is_none() && std::exchange(link.id, m.id) != m.id) {
    link.is_astray = false;
    if (link.up) introduce(self, link);  // a node listens only to callers that mean it
  }
  if (is_new) dial(self, found->first);
  return found;
}

void list_member(peers_self self, const known_member& m) {
  auto& s = self->state;
  // Another member of this name is a predecessor, or shows that the name is in use.
  const peer_hello& mine = s.known.mine;
  const bool is_here = m.id.is_none() || m.id == mine.id || m.address == mine.address;
  if (m.name == mine.name && is_here) return;
  if (const auto link = link_to(self, m); link != s.links.end()) link->second.is_listed = true;
}

// Such a link has neither name nor number: it only carries greetings.
void list_address(peers_self self, const net::address& at) {
  auto& s = self->state;
  auto link =
      find_link(s, [&](const peer_link& l) { return l.name.empty() && has_address(l, at); });
  if (link == s.links.end()) {
    if (find_link(s, [&](const peer_link& l) { return has_address(l, at); }) != s.links.end())
      return;
    link = add_link(s, "", at);
    dial(self, link->first);
  }
  link->second.is_listed = true;
}

void send_hello(peers_self self, net::connection_id caller, const std::vector<known_member>& list) {
  auto& s = self->state;
  wire::ServerHello hello;
  hello.set_id(s.known.mine.id.value());
  for (const known_member& m : list) {
    wire::Member& member = *hello.add_members();
    member.set_id(m.id.value());
    member.set_name(m.name);
    member.set_address(m.address);
  }
  std::string bytes;
  net::append_frame(bytes, net::frame_type::server_hello, hello.SerializeAsString());
  s.world.network->send(caller, std::move(bytes));
}

}  // namespace

void link_to_caller(peers_self self, const peer_hello& g) {
  const auto link = link_to(self, {g.id, g.name, g.address});
  if (link != self->state.links.end()) redial_now(self, link->first);
}

// Whom this member is to be connected to, and nobody else.
void list_all(peers_self self) {
  auto& s = self->state;
  for (auto& [key, link] : s.links)
    link.is_listed = false;
  for (const known_member& m : s.told)
    list_member(self, m);
  for (const known_member& m : s.known.members)
    list_member(self, m);
  for (const net::address& at : s.setup.join)
    if (s.known.mine.is_new) list_address(self, at);
  forget_strangers(self);
}

void name_self(peers_self self, net::connection_id caller) {
  send_hello(self, caller, {});
}

// A newcomer was told of one member only, and must find the leader. Who was away may not know the
// leader at all, nor the leader where it is now.
void name_members(peers_self self, net::connection_id newcomer) {
  const auto& s = self->state;
  if (!s.known.mine.cluster.empty()) send_hello(self, newcomer, s.known.members);
}

void on_members_named(peers_self self, net::connection_id connection, const net::frame& f) {
  auto& s = self->state;
  wire::ServerHello hello;
  const auto bytes = f.payload.view();
  const auto i = s.by_dialled.find(connection);
  if (i == s.by_dialled.end()) return;
  if (!hello.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return;
  peer_link& link = s.links.at(i->second);
  // The next address is tried, once the node that is there has had time to dial back.
  const bool is_other = !link.id.is_none() && link.id != node_id{hello.id()};
  if (is_other && link.addresses.size() > 1 && !std::exchange(link.is_astray, true)) {
    link.redial = self->clock().now() + useful_time;
    self->scheduled_send(peers_actor{self}, link.redial, redial_due{i->second});
  }
  // The node that was meant asks whether this one still runs.
  if (hello.members().empty() && link.id == node_id{hello.id()} && link.up) introduce(self, link);
  if (hello.members().empty()) return;
  s.told.clear();
  for (const wire::Member& m : hello.members())
    s.told.push_back({node_id{m.id()}, m.name(), m.address()});
  list_all(self);
}

}  // namespace atomix::actors
