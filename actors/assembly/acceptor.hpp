// SPDX-License-Identifier: Apache-2.0
/// \file Receives accepted connections. The first frame says whether the caller is a node, a
/// client, or a client that wants a relay, and all later frames go to the actor in charge.
///
/// Each connection has the same time to send its hello, however many there are: after a restart all
/// clients come back at once. If too many have sent none yet, no more are accepted until one sends
/// it or closes; the operating system keeps the others in its queue.
#pragma once

#include "actors/assembly/client_relays.hpp"
#include "actors/base/timer.hpp"
#include "actors/base/world.hpp"
#include "actors/messages/interfaces.hpp"

#include <chrono>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

struct acceptor_limits {
  /// The most connections that may be waiting for their hello. Each holds a descriptor and up to 16
  /// KiB of a hello that is not complete. Too few: clients on slow links come back one after the
  /// other.
  std::size_t awaiting_hello_max = 4096;
  /// How long a connection may take to send its hello. Too short: clients on a bad link never get
  /// in. Too long: silent connections keep others out.
  std::chrono::milliseconds hello_timeout{5000};
};

class acceptor final : public net::connection_handler {
 public:
  acceptor(
      caf::actor_system& system,
      peers_actor peers,
      gateway_actor gateway,
      const world& world,
      const acceptor_limits& limits = {});

  /// Without this, requests for a relay are refused. `relays` must live as long as the acceptor is
  /// used.
  void use_relays(client_relays& relays) { relays_ = &relays; }
  /// Sends what is queued, closes, and tells no actor.
  void close(net::connection_id id);
  /// Closes connections that have not sent a hello, and refuses new ones.
  void shut();
  /// After `shut`: closes all connections, and gives new ones to these actors.
  void reopen(peers_actor peers, gateway_actor gateway);
  [[nodiscard]] queue_level queue() const {
    return {"connections_before_hello", limits_.awaiting_hello_max, awaiting_hello_.size()};
  }

  void opened(net::connection_id id, const std::string& remote) override;
  void received(net::connection_id id, std::vector<net::frame> frames) override;
  void closed(net::connection_id id, const absl::Status& why) override;
  void cannot_accept(const absl::Status& why) override;

 private:
  enum class side { unknown, peer, client, relay };
  struct connection {
    side kind = side::unknown;
    std::string remote;
    timer::time_point until;  // the deadline for its hello
    // The time that was added to `until` because this server held it back.
    std::chrono::milliseconds excused;
  };

  void refuse(net::connection_id id, const connection& c, const absl::Status& why);
  void refuse_silent();
  [[nodiscard]] bool excuse_delay(net::connection_id id, connection& c);
  void stop_awaiting_hello(net::connection_id id, const connection& c);
  void complain(const connection& c, const absl::Status& why) const;
  void introduce(net::connection_id id, connection& c, const net::frame& first);

  peers_actor peers_;
  gateway_actor gateway_;
  world world_;
  acceptor_limits limits_;
  client_relays* relays_ = nullptr;
  bool shut_ = false;
  bool paused_ = false;  // no connections are accepted
  std::map<net::connection_id, connection> connections_;
  std::set<std::pair<timer::time_point, net::connection_id>> awaiting_hello_;  // by deadline
  timer hello_timer_;
};

}  // namespace atomix::actors
