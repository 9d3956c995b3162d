// SPDX-License-Identifier: Apache-2.0
/// \file Where accepted connections come in: the first frame says whether a node or a client is at
/// the other end, and from then on everything goes to the actor in charge.
///
/// Until then it is a stranger. Each of them has the same time to say hello, however many there
/// are: after a restart all clients come back at once. If too many are waited for, no more are
/// accepted until one has spoken or left; the operating system keeps the others in its queue.
#pragma once

#include "actors/interfaces.hpp"
#include "actors/mailbox_elements.hpp"
#include "actors/timer.hpp"
#include "actors/world.hpp"

#include <chrono>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::actors {

struct door_limits {
  /// Strangers at the same time. Each holds a descriptor and up to 16 KiB of a hello that is not
  /// complete. Too few: clients on slow links come back one after the other.
  std::size_t strangers_max = 4096;
  /// For a hello to come. Too short: those on a bad link never get in; too long: those who say
  /// nothing keep others out.
  std::chrono::milliseconds patience{5000};
};

class door final : public net::connection_handler {
 public:
  door(
      caf::actor_system& system,
      peers_actor peers,
      gateway_actor gateway,
      const world& outside,
      const door_limits& limits = {});

  /// Ends a visit: lets what was sent to it leave, and tells nobody.
  void show_out(net::connection_id connection);
  /// Closes connections that have not sent a hello, and refuses new ones.
  void shut();
  [[nodiscard]] queue_level queue() const {
    return {"connections_before_hello", limits_.strangers_max, strangers_.size()};
  }

  void opened(net::connection_id connection, const std::string& remote) override;
  void received(net::connection_id connection, std::vector<net::frame> frames) override;
  void closed(net::connection_id connection, const absl::Status& why) override;
  void cannot_accept(const absl::Status& why) override;

 private:
  enum class side { unknown, peer, client };
  struct visitor {
    side who = side::unknown;
    std::string remote;
    timer::time_point until;  // while unknown
  };

  void turn_away(net::connection_id connection, const visitor& v, const absl::Status& why);
  void turn_away_the_silent();
  void remove_stranger(net::connection_id connection, const visitor& v);
  void complain(const visitor& v, const absl::Status& why) const;
  void introduce(net::connection_id connection, visitor& v, const net::frame& first);

  peers_actor peers_;
  gateway_actor gateway_;
  world outside_;
  door_limits limits_;
  bool shut_ = false;
  bool paused_ = false;  // nobody is accepted
  std::map<net::connection_id, visitor> visitors_;
  std::set<std::pair<timer::time_point, net::connection_id>> strangers_;  // by the end of patience
  timer patience_ends_;
};

}  // namespace atomix::actors
