// SPDX-License-Identifier: Apache-2.0
/// \file Carries the packets of guests over the links of a run, where its faults hit them.
#pragma once

#include "sim/guest/ip/ip_stack.hpp"
#include "sim/guest/ip/name_server.hpp"
#include "sim/world/nodes/guest_stage.hpp"
#include "sim/world/record/record.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace atomix::guest {

/// Hosts are numbered as their addresses are: first the nodes, then all others of the run.
class guest_network {
 public:
  /// Returns the one network of the run.
  [[nodiscard]] static guest_network& of(const sim::guest_link& link);

  guest_network(const sim::process_parts& parts, sim::guest_stage& stage);
  guest_network(const guest_network&) = delete;
  guest_network& operator=(const guest_network&) = delete;
  ~guest_network() { network_.open_half_also(nullptr); }

  [[nodiscard]] bool has_only_guests() const { return guests_.size() == hosts_.size(); }
  /// Requires, for both: the node runs a guest.
  [[nodiscard]] ip_stack& stack_of(std::size_t node) { return guests_.at(node).stack; }
  /// `sink` gets the node's packets to hosts without a guest. It may be empty.
  void set_gateway(std::size_t node, packet_sink sink) {
    guests_.at(node).gateway = std::move(sink);
  }

 private:
  struct guest {
    guest(guest_network& all, std::size_t node);

    ip_stack stack;
    name_server names;
    packet_sink gateway;
    std::map<std::size_t, sim::sim_time> last_arrival;  // by receiver
  };

  /// Requires, for both: a host has that address.
  [[nodiscard]] std::size_t position_of(const ip_port& end) const {
    return book_.host_of(end.ip).value_or(0);
  }
  [[nodiscard]] sim::host_id host_of(const ip_port& end) const { return hosts_[position_of(end)]; }
  void send(std::size_t node, const packet& leaving);
  void carry(const packet& leaving, prng& rng);
  void post(const packet& leaving, sim::sim_time at, sim::message_fate fate);
  void arrive(const packet& arrived, std::uint64_t arrow, sim::message_fate fate);
  void tick();
  [[nodiscard]] lookup_fate fate_of_lookup(std::size_t node);
  [[nodiscard]] std::size_t open_half(sim::host_id host, std::uint64_t which);
  /// Adds to the record of the run, if there is one.
  [[nodiscard]] std::uint64_t draw(const packet& leaving, sim::sim_time at);

  sim::world& world_;
  sim::network& network_;
  sim::links& links_;
  sim::guest_stage& stage_;
  std::vector<sim::host_id> hosts_;
  address_book book_;
  std::map<std::size_t, guest> guests_;
  std::set<std::uint64_t> half_open_;  // connections
};

}  // namespace atomix::guest
