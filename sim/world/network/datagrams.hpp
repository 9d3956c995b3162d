// SPDX-License-Identifier: Apache-2.0
/// \file Datagrams between simulated hosts. Each has a delay of its own, so they overtake each
/// other. Links lose and repeat them, and a partition drops them.
#pragma once

#include "sim/world/engine/world.hpp"
#include "sim/world/network/links.hpp"
#include "sim/world/record/record.hpp"

#include "net/datagrams.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace atomix::sim {

/// All ports of a world. Outlives its endpoints.
class datagram_network {
 public:
  /// The transport of one process.
  class endpoint final : public net::datagram_transport {
   public:
    endpoint(datagram_network& n, host_id host, process_id process)
        : network_(n), host_(host), process_(process) {}

    [[nodiscard]] absl::StatusOr<std::unique_ptr<net::datagram_port>> bind(
        const net::address& local, receiver on_datagram) override;
    /// Called when the process has died. The endpoint then sends nothing.
    void detach() { is_detached_ = true; }

   private:
    friend class datagram_network;

    datagram_network& network_;
    host_id host_;
    process_id process_;
    bool is_detached_ = false;
  };

  datagram_network(world& w, links& paths) : world_(w), links_(paths) {}

 private:
  class bound_port;
  using place = std::pair<host_id, std::uint16_t>;

  /// Whether a socket at `bound` is of no use between these hosts.
  [[nodiscard]] bool is_private(const net::address& bound, host_id one, host_id other) const;
  [[nodiscard]] host_id host_at(host_id from, const net::address& remote) const;
  void send(place from, const net::address& remote, std::string_view bytes);
  void post(place from, place to, sim_duration delay, std::string_view bytes, message_fate fate);
  void arrive(place from, place to, std::string bytes);
  /// Adds to the record of the run, if there is one.
  std::uint64_t draw(place from, place to, sim_time at, std::string_view bytes);

  world& world_;
  links& links_;
  std::map<place, bound_port*> ports_;
  std::uint16_t next_port_ = 40'000;
};

}  // namespace atomix::sim
