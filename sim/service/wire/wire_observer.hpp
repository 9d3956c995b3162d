// SPDX-License-Identifier: Apache-2.0
/// \file Follows our wire protocol on all connections: who has greeted whom, and whether refusals
/// are justified. It passes the members' frames on to checks and faults.
#pragma once

#include "sim/service/wire/frame_watcher.hpp"
#include "sim/service/wire/refusal_check.hpp"
#include "sim/world/network/network.hpp"

#include "raft/base/ids.hpp"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace atomix::sim {

class wire_observer final : private traffic_observer {
 public:
  /// Adds a finding if a server refuses a caller whose frames arrived intact.
  wire_observer(network& n, findings& f) : network_(n), findings_(f) { n.set_observer(this); }
  ~wire_observer() override { network_.set_observer(nullptr); }

  /// Whether a connection of `host` outlived a partition that swallowed some of its data.
  [[nodiscard]] bool has_gaps(host_id host) const { return gaps_.contains(host); }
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
  /// `watcher` sees each `ServerHello` that arrives, and the host where it does.
  void watch_server_hellos(std::function<void(host_id, const net::frame&)> watcher) {
    on_server_hello_ = std::move(watcher);
  }
  void add_watcher(frame_watcher& watcher) { watchers_.push_back(&watcher); }
  void remove_watcher(frame_watcher& watcher) { std::erase(watchers_, &watcher); }

 private:
  /// What has arrived at one end of a connection.
  struct heard {
    bool is_relayed = false;          // faults of another connection may cause a refusal
    std::optional<net::frame> hello;  // the last hello
    std::optional<sim_time> greeted;  // when the other side said which node it is
    // The node that the greeting addressed; a host may also be dialled for its old id.
    node_id meant;
  };

  void on_frame(
      const connection_end& sender, const connection_end& receiver, const net::frame& f) override;
  void on_gap(const connection_end& sender, const connection_end& receiver) override;
  void note_greeting(heard& at, const net::frame& hello) const;
  void check_refusal(
      const connection_end& refusing, const connection_end& refused, const net::frame& refusal);
  [[nodiscard]] const heard& heard_at(const connection_end& end) const;

  network& network_;
  findings& findings_;
  std::map<net::connection_id, heard> heard_;
  std::set<host_id> gaps_;
  refusal_check refusals_;
  std::map<process_id, std::set<host_id>> kept_from_;
  std::function<void(host_id, const net::frame&)> on_server_hello_;
  std::vector<frame_watcher*> watchers_;
};

}  // namespace atomix::sim
