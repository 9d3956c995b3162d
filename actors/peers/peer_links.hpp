// SPDX-License-Identifier: Apache-2.0
/// \file The connections that a member dials: to which nodes, at which addresses, and when.
///
///   down --timer, or the node's hello--> dialling --opened--> up --closed--> down
///
/// A name may lead to an address that now belongs to another host. So a link that is up is closed
/// unless the right node answers on it. The next dial looks the name up again.
#pragma once

#include "actors/base/world.hpp"
#include "actors/peers/peer_callers.hpp"
#include "actors/rules/replica_setup.hpp"

#include "net/backoff.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::actors {

/// A shorter connection does not count as a success: some proxies accept for servers that are down.
inline constexpr std::chrono::seconds stable_time{1};

/// What the owner of the links must do, in this order.
struct link_effects {
  node_id lost;      ///< not none: tell the node that the link to this peer is down
  std::string link;  ///< not empty: call `on_timer` with it at `due`
  std::chrono::steady_clock::time_point due;
};

enum class redial_cause : std::uint8_t {
  silence,  ///< the peer does not answer
  request,  ///< the peer gets no answers, and has dialled again itself
};

/// One link for each other member and newcomer. A link belongs to a node id, not to a name: it
/// keeps the id while a list names it, or while that node is a caller.
class peer_links {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  /// All arguments outlive this object.
  peer_links(
      const world& world,
      const replica_setup& setup,
      const roster& roster,
      const peer_callers& callers)
      : world_(world), setup_(setup), roster_(roster), callers_(callers) {}
  /// Call first. The handler gets the events of all dialled connections.
  void start(std::unique_ptr<net::connection_handler> handler) { handler_ = std::move(handler); }

  /// Creates links to the members of the roster, the reported members and the addresses to join.
  void update();
  /// Creates a link to a caller, and dials it without waiting for the backoff.
  void add_caller(const peer_hello& hello, time_point now);
  /// Dials a second connection for a link that is up, and changes to it once the peer answers
  /// there. The first stays open for a while, because it may only be slow.
  void dial_again(node_id peer, redial_cause cause, time_point now);
  /// Removes the links to nodes that are neither listed nor callers.
  void remove_unused();
  /// Members that another node has named. They may be newer than the roster.
  [[nodiscard]] const std::vector<known_member>& reported_members() const { return reported_; }
  void forget_reported_members() { reported_.clear(); }

  // The following functions ignore a connection that belongs to no link.
  [[nodiscard]] link_effects on_opened(net::connection_id connection, time_point now);
  /// Logs `why`, unless it is ok or the same as last time.
  [[nodiscard]] link_effects on_closed(
      net::connection_id connection, const absl::Status& why, time_point now);
  [[nodiscard]] link_effects close(
      net::connection_id connection, const absl::Status& why, time_point now);
  /// Records a refusal. The other side is about to close the connection.
  void on_refusal(net::connection_id connection, const std::string& why, bool is_temporary);
  /// Records that node `id` has answered on this connection.
  [[nodiscard]] link_effects on_answer(net::connection_id connection, node_id id, time_point now);
  /// Records the members that node `id` named in its answer. An empty list asks this member to
  /// repeat its hello.
  void on_members(net::connection_id connection, node_id id, std::vector<known_member> members);
  [[nodiscard]] link_effects on_timer(const std::string& key, time_point now);

  /// Sends this member's hello on all links that are up.
  void send_hellos() const;
  /// Returns the connection to `peer`; none unless its link is up.
  [[nodiscard]] net::connection_id connection_to(node_id peer) const;
  [[nodiscard]] std::set<net::connection_id> connections() const;

 private:
  /// A connection of a link that carries no messages.
  struct side_connection {
    net::connection_id id = {};
    time_point until = {};  // then it is closed
  };
  struct link {
    std::string key;
    std::string name;                     // empty: any node at the address
    std::vector<net::address> addresses;  // not empty; the most likely one first
    net::backoff backoff;
    node_id id = {};                     // none: not known yet
    std::size_t attempt = 0;             // selects the address
    bool is_listed = false;              // false: known only from its hello
    net::connection_id connection = {};  // none while down
    std::optional<time_point> up_since = {};
    node_id answered_by = {};  // the node that answered on this connection; none: no answer yet
    time_point due = {};       // when the newest timer fires
    std::optional<time_point> backoff_skipped = {};
    std::optional<std::string> refusal = {};
    std::string last_warning = {};
    side_connection next = {};
    time_point dialled_next_at = {};
    redial_cause cause_of_next = {};
    side_connection former = {};

    [[nodiscard]] const net::address& address() const {
      return addresses[attempt % addresses.size()];
    }
    [[nodiscard]] bool has(const net::address& at) const;
    [[nodiscard]] bool has_wrong_node() const {
      return !id.is_none() && !answered_by.is_none() && answered_by != id;
    }
  };

  template <class Predicate>
  link* find_if(Predicate matches);
  link* find(net::connection_id connection);
  link& add(const std::string& name, const net::address& at);
  link* link_to(const known_member& m);
  void list_member(const known_member& m);
  void list_address(const net::address& at);
  [[nodiscard]] bool is_free(const link& l) const;
  [[nodiscard]] absl::Status check_other_end(const link& l) const;
  void dial(link& l);
  void drop(side_connection& side) const;
  void send_hello(const link& l) const { send_hello(l, l.connection); }
  void send_hello(const link& l, net::connection_id connection) const;
  void warn(link& l, const std::string& why) const;

  const world& world_;
  const replica_setup& setup_;
  const roster& roster_;
  const peer_callers& callers_;
  std::unique_ptr<net::connection_handler> handler_;
  std::vector<known_member> reported_;
  std::map<std::string, link> links_;  // by key, a serial number
  std::uint64_t last_serial_ = 0;
};

}  // namespace atomix::actors
