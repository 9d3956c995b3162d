// SPDX-License-Identifier: Apache-2.0
/// \file The datagram sockets of one program.
#pragma once

#include "actors/program/datagram.hpp"
#include "actors/program/scheduled_calls.hpp"

#include "net/datagrams.hpp"

#include <memory>
#include <vector>

namespace atomix::actors {

/// Its sockets may outlive the table.
class datagram_table {
 public:
  datagram_table(net::datagram_transport& network, scheduled_calls& calls)
      : network_(&network), calls_(calls) {}
  datagram_table(const datagram_table&) = delete;
  datagram_table& operator=(const datagram_table&) = delete;
  ~datagram_table() { detach(); }

  [[nodiscard]] absl::StatusOr<std::shared_ptr<datagram_socket>> open(std::string_view address);
  /// Closes all ports, and stops using the transport.
  void detach();

 private:
  class open_socket;

  net::datagram_transport* network_;
  scheduled_calls& calls_;
  std::vector<std::weak_ptr<open_socket>> sockets_;
};

}  // namespace atomix::actors
