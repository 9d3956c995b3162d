// SPDX-License-Identifier: Apache-2.0
/// \file Follows our wire protocol on all connections: who has greeted whom, and whether refusals
/// are justified. It passes the members' frames on to checks and faults.
#pragma once

#include "sim/service/wire/connection_gaps.hpp"
#include "sim/service/wire/refusal_check.hpp"
#include "sim/world/network/network.hpp"

#include "raft/base/ids.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace atomix::sim {

class frame_watcher;

/// A frame that arrives now, before its receiver has handled it.
struct arriving_frame {
  host_id from;
  host_id to;
  process_id sender;
  process_id receiver;
  const net::frame& content;
};

class wire_observer final : private traffic_observer {
 public:
  /// Adds a finding if a server refuses a caller whose frames arrived intact.
  wire_observer(network& n, findings& f) : network_(n), findings_(f) { n.set_observer(this); }
  ~wire_observer() override { network_.set_observer(nullptr); }

  /// A gap behind a relay counts for the client that is relayed.
  [[nodiscard]] const connection_gaps& gaps() const { return gaps_; }
  /// Whether `one` has had, since `then` at the latest, a connection that is intact at both ends
  /// and on which it greeted `other` as the node `meant`.
  [[nodiscard]] bool are_linked(host_id one, host_id other, sim_time then, node_id meant) const;
  /// Whether there is an intact connection on which that greeting was lost. It stays like that
  /// while neither side has anything to send.
  [[nodiscard]] bool is_greeting_lost(host_id one, host_id other, node_id meant) const;

  /// Allows that process to refuse others, and to be refused.
  void expect_refusals(process_id process) { refusals_.expect_refusals(process); }
  [[nodiscard]] refusal_check& refusals() { return refusals_; }
  /// Keeps from `server` all traffic of those clients on `hosts` that accept any cluster.
  void keep_newcomers_from(process_id server, std::set<host_id> hosts) {
    kept_from_[server] = std::move(hosts);
  }
  /// Adds a finding if hellos of two clusters reach such hosts.
  void add_client(host_id host) { clients_.insert(host); }
  /// Allows hellos of this other cluster to reach the clients, which must ignore them.
  void expect_stranger(const std::string& uuid) { strangers_.insert(uuid); }

 private:
  friend frame_watcher;

  /// What has arrived at one end of a connection.
  struct heard {
    bool is_relayed = false;          // this end passes the frames on
    std::optional<net::frame> hello;  // the last hello
    std::optional<sim_time> greeted;  // when the other side said which node it is
    // The node that the greeting addressed; a host may also be dialled for its old id.
    node_id meant;
  };

  /// A client's connection to a member that relays it.
  struct relayed_client {
    connection_end client;
    connection_end relay;
  };

  void on_frame(
      const connection_end& sender, const connection_end& receiver, const net::frame& f) override;
  void on_dial(const connection_end& dialling) override;
  void on_disturbance(const connection_end& sender, const connection_end& receiver) override;
  void on_disturbed_traffic(const connection_end& receiver) override;
  /// Null unless a relay has dialled this connection.
  [[nodiscard]] const relayed_client* relayed_on(const connection_end& dialling) const;
  void on_server_hello(const connection_end& from, const connection_end& to, const net::frame& f);
  void note_greeting(heard& at, const net::frame& hello) const;
  void check_refusal(
      const connection_end& refusing, const connection_end& refused, const net::frame& refusal);
  [[nodiscard]] const heard& heard_at(const connection_end& end) const;

  network& network_;
  findings& findings_;
  std::map<net::connection_id, heard> heard_;
  connection_gaps gaps_;
  std::optional<relayed_client> last_request_;  // for a relay
  std::uint64_t event_of_request_ = 0;
  std::map<net::connection_id, relayed_client> relayed_;  // by the end that the relay has dialled
  refusal_check refusals_;
  std::map<process_id, std::set<host_id>> kept_from_;
  std::set<host_id> clients_;
  std::set<std::string> strangers_;
  std::string cluster_uuid_;  // the first UUID that any client was told
  std::vector<frame_watcher*> watchers_;
};

/// Lets a check or a fault see what members say to each other, for as long as it lives.
class frame_watcher {
 public:
  explicit frame_watcher(wire_observer& traffic) : traffic_(traffic) {
    traffic_.watchers_.push_back(this);
  }
  frame_watcher(const frame_watcher&) = delete;
  frame_watcher& operator=(const frame_watcher&) = delete;
  virtual ~frame_watcher() { std::erase(traffic_.watchers_, this); }

  /// Gets the frames of the members' protocol, and each `ClientHello`. Must not end a process or a
  /// connection before the present event is over.
  virtual void on_frame(const arriving_frame& frame) = 0;

 private:
  wire_observer& traffic_;
};

}  // namespace atomix::sim
