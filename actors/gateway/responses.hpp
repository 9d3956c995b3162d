// SPDX-License-Identifier: Apache-2.0
/// \file The responses of one turn: one write for each connection.
#pragma once

#include "net/batch_writer.hpp"
#include "net/transport.hpp"

#include "raft/base/shared_bytes.hpp"

#include <cstddef>
#include <map>
#include <vector>

namespace atomix::actors {

class responses {
 public:
  void connect(net::connection_id connection) { batches_.try_emplace(connection); }
  /// Drops what was not sent yet.
  void disconnect(net::connection_id connection) { batches_.erase(connection); }
  /// Where the caller adds a response.
  [[nodiscard]] net::response_writer& to(net::connection_id connection) {
    return output_of(connection).batch;
  }
  /// Adds `event` with this content. A large one is not copied: it may go to many connections.
  void add_event(net::connection_id connection, wire::Event event, const shared_bytes& content);
  void send(net::transport& network, std::size_t frame_bytes_max);

 private:
  struct large_event {
    net::response_writer before;
    std::string head;  // of its frame
    shared_bytes content;
  };
  struct output {
    std::vector<large_event> large;
    net::response_writer batch;  // behind them
  };

  [[nodiscard]] output& output_of(net::connection_id connection);

  std::map<net::connection_id, output> batches_;
  std::vector<net::connection_id> waiting_;  // in the order of their first responses
};

}  // namespace atomix::actors
