// SPDX-License-Identifier: Apache-2.0
/// \file The responses of one turn: one write for each connection.
#pragma once

#include "actors/base/batch_frames.hpp"

#include "net/transport.hpp"

#include "raft/base/check.hpp"

#include <map>
#include <vector>

namespace atomix::actors {

class responses {
 public:
  void connect(net::connection_id connection) { batches_.try_emplace(connection); }
  /// Drops what was not sent yet.
  void disconnect(net::connection_id connection) { batches_.erase(connection); }
  /// An empty response for the caller to fill in.
  [[nodiscard]] wire::Response& add(net::connection_id connection) {
    const auto i = batches_.find(connection);
    ATOMIX_CHECK(i != batches_.end(), "responses go to open connections only");
    if (i->second.responses().empty()) waiting_.push_back(connection);
    return *i->second.add_responses();
  }
  void send(net::transport& network, std::size_t frame_bytes_max) {
    for (const net::connection_id connection : waiting_) {
      const auto i = batches_.find(connection);
      if (i == batches_.end()) continue;
      network.send(connection, take_frames(net::frame_type::responses, i->second, frame_bytes_max));
    }
    waiting_.clear();
  }

 private:
  std::map<net::connection_id, wire::ResponseBatch> batches_;
  std::vector<net::connection_id> waiting_;  // in the order of their first responses
};

}  // namespace atomix::actors
