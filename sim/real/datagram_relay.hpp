// SPDX-License-Identifier: Apache-2.0
/// \file The proxy for datagrams: it loses, delays and repeats them as their path says.
#pragma once

#include "sim/real/network_paths.hpp"
#include "sim/real/run_addresses.hpp"

#include "net/datagrams.hpp"

#include <chrono>
#include <memory>
#include <string>

namespace atomix::sim::real {

/// Used by the network's thread only. A datagram on a cut path is lost.
class datagram_relay {
 public:
  datagram_relay(network_paths& paths, const run_addresses& addresses);

  [[nodiscard]] absl::Status open();

 private:
  void on_packet(const net::address& sender, std::string bytes);
  void pass(network_path& path, const net::address& to, const std::string& packet);
  void send_after(std::chrono::milliseconds delay, const net::address& to, std::string packet);

  network_paths& paths_;
  run_addresses addresses_;
  std::unique_ptr<net::datagram_transport> udp_;
  std::unique_ptr<net::datagram_port> port_;
  std::size_t delayed_bytes_ = 0;
};

}  // namespace atomix::sim::real
