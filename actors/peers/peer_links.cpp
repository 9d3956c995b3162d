// SPDX-License-Identifier: Apache-2.0
#include "actors/peers/peer_links.hpp"

#include "actors/peers/peer_identity.hpp"

#include "net/frame.hpp"
#include "net/wire.pb.h"

#include "instrumentation/planted.hpp"
#include "raft/base/check.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/strip.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

/// A node answers a hello within this time. Also how often a link that is up is checked.
constexpr std::chrono::seconds answer_time{3};
/// After this time, a new cause replaces a second connection that has no answer yet.
constexpr std::chrono::milliseconds redial_time{1'500};

}  // namespace

bool peer_links::link::has(const net::address& at) const {
  return std::find(addresses.begin(), addresses.end(), at) != addresses.end();
}

template <class Predicate>
peer_links::link* peer_links::find_if(Predicate matches) {
  for (auto& [key, l] : links_)
    if (matches(l)) return &l;
  return nullptr;
}

peer_links::link* peer_links::find(net::connection_id connection) {
  return find_if([&](const link& l) {
    return l.connection == connection || l.next.id == connection || l.former.id == connection;
  });
}

net::connection_id peer_links::connection_to(node_id peer) const {
  for (const auto& [key, l] : links_)
    if (l.id == peer && l.up_since) return l.connection;
  return {};
}

std::set<net::connection_id> peer_links::connections() const {
  std::set<net::connection_id> all;
  for (const auto& [key, l] : links_)
    all.insert({l.connection, l.next.id, l.former.id});
  all.erase(net::connection_id{});
  return all;
}

// ---- which links exist

peer_links::link& peer_links::add(const std::string& name, const net::address& at) {
  const std::string key = absl::StrCat(++last_serial_);
  const net::backoff backoff{world_.seed ^ id_of(name).value() ^ last_serial_};
  return links_.emplace(key, link{key, name, {at}, backoff}).first->second;
}

// Whether the link may be reused for another node id.
bool peer_links::is_free(const link& l) const {
  const auto is_in = [&](const std::vector<known_member>& list) {
    return std::ranges::contains(list, l.id, &known_member::id);
  };
  return l.id.is_none() || planted(bug::link_follows_name)
         || !(is_in(roster_.members) || is_in(reported_) || callers_.is_connected(l.id));
}

// Returns the link with the member's id, or else a free one with its name, or else a new one. For a
// member without an id, any link with its name will do. Returns null if no address is known.
peer_links::link* peer_links::link_to(const known_member& m) {
  // The operator's address comes before the recorded one: the member may have moved.
  std::vector<net::address> addresses;
  for (const member& listed : setup_.members)
    if (listed.name == m.name && m.name != setup_.name) addresses.push_back(listed.address);
  if (const auto recorded = net::parse_address(m.address); recorded.ok())
    addresses.push_back(*recorded);

  link* found =
      find_if([&](const link& l) { return m.id.is_none() ? l.name == m.name : l.id == m.id; });
  if (found == nullptr)
    found = find_if([&](const link& l) { return l.name == m.name && is_free(l); });
  if (found == nullptr && addresses.empty()) return nullptr;
  link& l = found != nullptr ? *found : add(m.name, addresses.front());
  for (const net::address& at : addresses)
    if (!l.has(at)) l.addresses.push_back(at);
  // A node ignores callers whose hello names another id.
  if (!m.id.is_none() && std::exchange(l.id, m.id) != m.id && l.up_since) send_hello(l);
  if (found == nullptr) dial(l);
  return &l;
}

void peer_links::list_member(const known_member& m) {
  // Another member with this member's name is its predecessor, or shows that the name is in use.
  const peer_hello& mine = roster_.mine;
  const bool is_here = m.id.is_none() || m.id == mine.id || m.address == mine.address;
  if (m.name == mine.name && is_here) return;
  if (link* const l = link_to(m)) l->is_listed = true;
}

// Adds a link to an address to join. It has neither a name nor an id, and carries only hellos.
void peer_links::list_address(const net::address& at) {
  link* found = find_if([&](const link& l) { return l.name.empty() && l.has(at); });
  if (found == nullptr) {
    if (find_if([&](const link& l) { return l.has(at); }) != nullptr) return;
    found = &add("", at);
    dial(*found);
  }
  found->is_listed = true;
}

void peer_links::update() {
  for (auto& [key, l] : links_)
    l.is_listed = false;
  for (const known_member& m : reported_)
    list_member(m);
  for (const known_member& m : roster_.members)
    list_member(m);
  for (const member& m : setup_.members)
    if (roster_.asks_list) list_member({{}, m.name, {}});
  for (const net::address& at : setup_.join) {
    if (roster_.asks_list || (roster_.mine.is_new && roster_.kind != member_kind::reserve))
      list_address(at);
  }
  remove_unused();
}

void peer_links::add_caller(const peer_hello& hello, time_point now) {
  link* const l = link_to({hello.id, hello.name, hello.address});
  // If connections break at once on both sides, hellos must not follow each other without a pause.
  if (l == nullptr || (l->backoff_skipped && now - *l->backoff_skipped < stable_time)) return;
  l->backoff_skipped = now;
  l->backoff.reset();
  if (l->connection.is_none()) dial(*l);
}

void peer_links::remove_unused() {
  std::erase_if(links_, [&](const auto& each) {
    const link& l = each.second;
    if (l.is_listed || callers_.is_connected(l.id)) return false;
    for (const net::connection_id connection : {l.connection, l.next.id, l.former.id})
      if (!connection.is_none()) world_.network->close(connection);
    return true;
  });
}

// ---- the connection of a link

void peer_links::dial(link& l) {
  ATOMIX_CHECK(l.connection.is_none() && !l.up_since, "a link has at most one connection");
  l.connection = world_.network->dial(l.address(), *handler_);
}

void peer_links::dial_again(node_id peer, redial_cause cause, time_point now) {
  link* const l = find_if([&](const link& each) { return each.id == peer && each.up_since; });
  // A firewall may have forgotten the last attempt too.
  if (l == nullptr || (!l->next.id.is_none() && now < l->dialled_next_at + redial_time)) return;
  drop(l->next);
  l->next = {world_.network->dial(l->address(), *handler_), now + 2 * answer_time};
  l->dialled_next_at = now;
  l->cause_of_next = cause;
}

void peer_links::drop(side_connection& side) const {
  if (!side.id.is_none()) world_.network->close(std::exchange(side, {}).id);
}

void peer_links::send_hello(const link& l, net::connection_id connection) const {
  ATOMIX_CHECK(l.up_since && !l.connection.is_none(), "a hello is sent on an open connection");
  wire::PeerHello hello;
  write(roster_.mine, hello);
  hello.set_cluster(setup_.cluster);
  hello.set_cluster_alias(setup_.cluster_alias);
  if (roster_.asks_list) hello.set_restored_from(roster_.restored_from);
  hello.set_to(l.id.value());
  hello.set_to_name(l.name);
  hello.set_confirms_hellos(true);  // 0.13.0 answers only a hello that has this flag
  hello.set_hears_nothing(connection == l.next.id && l.cause_of_next == redial_cause::silence);
  std::string bytes;
  net::append_message_frame(bytes, net::frame_type::peer_hello, hello);
  world_.network->send(connection, std::move(bytes));
}

void peer_links::send_hellos() const {
  for (const auto& [key, l] : links_)
    if (l.up_since) send_hello(l);
}

void peer_links::warn(link& l, const std::string& why) const {
  std::string text = absl::Substitute(
      "no connection to $0 at $1: $2; trying again.",
      l.name.empty() ? "the member" : l.name,
      l.address().to_string(),
      absl::StripSuffix(why, "."));
  if (text == l.last_warning) return;
  world_.log(severity::warning, text);
  l.last_warning = std::move(text);
}

link_effects peer_links::on_opened(net::connection_id connection, time_point now) {
  link* const l = find(connection);
  if (l == nullptr) return {};
  const auto principal = certified_name(setup_, *world_.network, connection);
  if (auto ok = check_dialled(setup_, principal, l->name); !ok.ok())
    return close(connection, ok, now);
  if (connection != l->connection) {
    send_hello(*l, connection);
    return {};
  }
  l->up_since = now;
  send_hello(*l);
  l->due = now + answer_time;
  return {{}, l->key, l->due};
}

link_effects peer_links::on_closed(
    net::connection_id connection, const absl::Status& why, time_point now) {
  link* const l = find(connection);
  if (l == nullptr) return {};
  if (connection != l->connection) {
    (connection == l->next.id ? l->next : l->former) = {};
    return {};
  }
  drop(l->next);
  drop(l->former);
  l->connection = {};
  const auto up_since = std::exchange(l->up_since, {});
  const auto refusal = std::exchange(l->refusal, {});
  const bool was_reached = up_since && check_other_end(*l).ok();
  l->answered_by = {};
  if (was_reached && now - *up_since >= stable_time) {
    l->backoff.reset();
    l->last_warning.clear();
  }
  if (!why.ok()) warn(*l, refusal.value_or(std::string(why.message())));
  if ((!was_reached && !planted(bug::next_address_not_tried)) || refusal) ++l->attempt;
  l->due = now + std::chrono::milliseconds{l->backoff.next_ms()};
  return {up_since ? l->id : node_id{}, l->key, l->due};
}

link_effects peer_links::close(
    net::connection_id connection, const absl::Status& why, time_point now) {
  world_.network->close(connection);
  return on_closed(connection, why, now);
}

void peer_links::on_refusal(
    net::connection_id connection, const std::string& why, bool is_temporary) {
  link* const l = find(connection);
  if (l == nullptr || connection != l->connection) return;
  if (!is_temporary) l->backoff.lengthen();
  l->refusal = why;
}

link_effects peer_links::on_answer(net::connection_id connection, node_id id, time_point now) {
  link* const l = find(connection);
  if (l != nullptr && connection == l->next.id && id == l->id) {
    constexpr std::chrono::seconds time_to_drain{30};
    drop(l->former);
    l->former = {std::exchange(l->connection, std::exchange(l->next, {}).id), now + time_to_drain};
    send_hello(*l);  // it may have changed meanwhile
  }
  if (l == nullptr || connection != l->connection || std::exchange(l->answered_by, id) == id)
    return {};
  if (id == roster_.mine.id) {
    // It is no error if the addresses to join include this member's own.
    if (l->name.empty()) l->backoff.lengthen();
    return close(connection, l->name.empty() ? absl::OkStatus() : check_other_end(*l), now);
  }
  if (!l->has_wrong_node()) return {};
  // The next address is tried after the node at this one has had time to dial back.
  l->due = now + stable_time;
  return {{}, l->key, l->due};
}

absl::Status peer_links::check_other_end(const link& l) const {
  if (l.answered_by.is_none())
    return absl::UnavailableError("the server there does not answer as a member");
  if (l.answered_by == roster_.mine.id) {
    return absl::UnavailableError(
        "that address leads to this member itself: the DNS is out of date, or the address is "
        "wrong");
  }
  // The node at the only address may be the successor, unless the member is alive elsewhere.
  if (l.has_wrong_node() && (l.addresses.size() > 1 || callers_.is_connected(l.id)))
    return absl::UnavailableError("a server with another data directory is there");
  return absl::OkStatus();
}

void peer_links::on_members(
    net::connection_id connection, node_id id, std::vector<known_member> members) {
  const link* const l = find(connection);
  if (l == nullptr || connection != l->connection) return;
  if (!members.empty()) {
    reported_ = std::move(members);
    update();
  } else if (l->id == id && l->up_since) {
    send_hello(*l);
  }
}

link_effects peer_links::on_timer(const std::string& key, time_point now) {
  const auto i = links_.find(key);
  // Timers cannot be cancelled, so this one may be outdated.
  if (i == links_.end() || now < i->second.due) return {};
  link& l = i->second;
  if (l.connection.is_none()) dial(l);
  if (!l.up_since) return {};
  for (side_connection* const side : {&l.next, &l.former})
    if (now >= side->until) drop(*side);
  if (const absl::Status why = check_other_end(l); !why.ok()) return close(l.connection, why, now);
  l.due = now + answer_time;
  return {{}, l.key, l.due};
}

}  // namespace atomix::actors
