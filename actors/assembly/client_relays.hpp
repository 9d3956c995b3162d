// SPDX-License-Identifier: Apache-2.0
/// \file Passes the frames of clients to members that they cannot reach, and the answers back.
///
///   client --RelayRequest, hello, requests--> this member --RelayedClient, hello, requests-->
///   member
///
/// Each client gets a connection of its own, and one end closes when the other does. The transport
/// goes on checking the client's certificate.
#pragma once

#include "actors/base/connection.hpp"
#include "actors/base/world.hpp"
#include "actors/rules/replica_setup.hpp"

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

class client_relays final : private net::connection_handler {
 public:
  /// The references outlive it. `close_client` closes an accepted connection.
  client_relays(
      const world& world,
      const replica_setup& setup,
      const replica_view& view,
      close_connection close_client)
      : world_(world), setup_(setup), view_(view), close_client_(std::move(close_client)) {}

  [[nodiscard]] const std::string& own_name() const { return setup_.name; }
  /// Refuses the client with unavailable if `member` is out of reach.
  void open(net::connection_id client, const std::string& remote, const std::string& member);
  void on_frames(net::connection_id client, const std::vector<net::frame>& frames);
  void on_closed(net::connection_id client) { end(client, absl::OkStatus()); }
  void close_all();
  [[nodiscard]] queue_level queue() const {
    return {"relayed_clients", relays_max, relays_.size()};
  }

 private:
  static constexpr std::size_t relays_max = 8192;

  struct relay {
    net::connection_id onward;
    std::string remote;
    std::string member;
    // Until the member has taken the connection as a relayed one, nothing is passed on. It would
    // have the rights of this member's certificate.
    bool is_accepted = false;
    std::string waiting = {};
  };

  void opened(net::connection_id onward, const std::string& remote) override;
  void received(net::connection_id onward, std::vector<net::frame> frames) override;
  void closed(net::connection_id onward, const absl::Status& why) override;

  [[nodiscard]] absl::StatusOr<net::address> address_of(const std::string& member) const;
  [[nodiscard]] bool has_room(net::connection_id to) const;
  void end(net::connection_id client, const absl::Status& why);
  void refuse(net::connection_id client, const std::string& member, const absl::Status& why);

  const world& world_;
  const replica_setup& setup_;
  const replica_view& view_;
  close_connection close_client_;
  std::map<net::connection_id, relay> relays_;                // by client
  std::map<net::connection_id, net::connection_id> clients_;  // by onward connection
  std::set<std::string> unreachable_as_listed_;               // names of members
};

}  // namespace atomix::actors
