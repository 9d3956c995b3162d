// SPDX-License-Identifier: Apache-2.0
/// \file Real datagrams over loopback, on the event loop of the fixture for TCP.
#pragma once

#include "net/udp.hpp"

#include "tests/net/tcp_fixture.hpp"

namespace atomix::net {

/// A port, and what it has received.
struct mailbox {
  mailbox(datagram_transport& udp, const address& local)
      : port(udp.bind(local, std::bind_front(&mailbox::add, this)).value()) {}

  void add(const address& from, std::string bytes) {
    senders.push_back(from);
    received.push_back(std::move(bytes));
  }

  std::vector<address> senders;
  std::vector<std::string> received;
  std::unique_ptr<datagram_port> port;
};

}  // namespace atomix::net
