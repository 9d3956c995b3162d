// SPDX-License-Identifier: Apache-2.0
/// \file Lets one life of a guest talk to programs that run on a `context`.
///
/// A channel is a TCP connection to the guest: its messages are the bytes, with no frame. Datagrams
/// are UDP. Both use IPv4.
#pragma once

#include "actors/program/context.hpp"
#include "sim/guest/roles/network/guest_network.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

namespace atomix::guest {

class program_gateway {
 public:
  program_gateway(context& node, guest_network& network, std::size_t position);
  program_gateway(const program_gateway&) = delete;
  program_gateway& operator=(const program_gateway&) = delete;
  ~program_gateway() { network_.set_gateway(stack_.host(), nullptr); }

  /// Opens the ports that the guest has opened, and closes the others. Call it after each turn.
  void follow_guest();

 private:
  struct bridge {
    std::shared_ptr<tcp_stream> stream;  // null while the program is dialled
    std::shared_ptr<channel> to_program;
    callback_handle reading;
  };
  struct datagram_port {
    std::shared_ptr<datagram_socket> socket;
    callback_handle reading;
  };

  [[nodiscard]] ip_port own(std::uint16_t port) const { return {stack_.addresses().v4, port}; }
  [[nodiscard]] std::string name_of(const ip_port& program) const;
  void listen(std::uint16_t port);
  void open_datagrams(std::uint16_t port);
  void on_packet(const packet& sent);
  void dial(const packet& request);
  void join(const packet& header, std::shared_ptr<channel> to_program);
  static void pass_to_program(bridge& one);

  context& node_;
  guest_network& network_;
  ip_stack& stack_;
  std::map<std::uint16_t, callback_handle> listeners_;
  std::map<std::uint16_t, datagram_port> datagram_ports_;
  std::map<std::uint64_t, bridge> bridges_;            // by connection
  std::uint64_t last_connection_ = ~std::uint64_t{0};  // counts down, so the stack's own differ
  std::shared_ptr<bool> is_alive_ = std::make_shared<bool>(true);
};

}  // namespace atomix::guest
