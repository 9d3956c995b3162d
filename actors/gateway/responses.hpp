// SPDX-License-Identifier: Apache-2.0
/// \file The responses of one turn: one write for each connection. On a slow link they wait here,
/// and leave in parts.
#pragma once

#include "net/batch_writer.hpp"
#include "net/paced_connection.hpp"
#include "net/transport.hpp"
#include "net/unfinished_frames.hpp"

#include "raft/base/shared_bytes.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace atomix::actors {

class responses {
 public:
  /// `frame_bytes_max`: where batches are cut. `network` outlives the connection.
  void connect(net::transport& network, net::connection_id connection, std::size_t frame_bytes_max);
  /// Call this once the client is known to accept frames in parts.
  void begin_pacing(net::connection_id connection) { find(connection).line.begin_pacing(); }
  /// Drops what was not sent yet.
  void disconnect(net::connection_id connection);

  /// Returns the writer for a response that keeps its order among the others.
  [[nodiscard]] net::response_writer& to(net::connection_id connection);
  /// Returns the writer for the answer to a query. A small answer overtakes other answers, but
  /// nothing else.
  [[nodiscard]] net::response_writer& for_answer(net::connection_id connection, std::size_t bytes);
  /// Returns the writer for a small response that overtakes everything queued for the link.
  [[nodiscard]] net::response_writer& ahead(net::connection_id connection);
  /// Adds `event` with this content. Large content is not copied: it may go to many connections.
  void add_event(net::connection_id connection, wire::Event event, const shared_bytes& content);
  /// Sends the responses of this turn, and returns their size in bytes.
  std::size_t send(std::uint64_t now_ms);

  /// The bytes from earlier turns that still wait for the link.
  [[nodiscard]] std::size_t waiting_bytes(net::connection_id connection) const;
  /// Handles a `part` or `receipt` frame from a client, and appends the frames that it completes.
  /// Errors: data_loss – a part is malformed or missing.
  [[nodiscard]] absl::Status receive(
      net::connection_id from,
      const net::frame& in,
      std::uint64_t now,
      std::vector<net::frame>& out);
  /// If incomplete requests use too much memory, returns the connection whose request began first.
  [[nodiscard]] std::optional<net::connection_id> first_of_too_many() const {
    return unfinished_.first_of_too_many();
  }

 private:
  struct large_event {
    net::response_writer before;
    std::string head;  // the start of its frame
    shared_bytes content;
  };
  struct output {
    net::paced_connection line;
    std::size_t frame_bytes_max;
    std::vector<large_event> large = {};
    net::response_writer batch = {};  // sent after `large`
    net::response_writer ahead = {};
    std::size_t answer_bytes_ahead = 0;
    bool has_only_answers = true;  // in `large`, in `batch`, and waiting in `line`
  };

  [[nodiscard]] output& find(net::connection_id connection);
  [[nodiscard]] output& output_of(net::connection_id connection);

  std::map<net::connection_id, output> batches_;
  // Connections with output, in the order of their first responses.
  std::vector<net::connection_id> waiting_;
  net::unfinished_frames unfinished_{256U << 20U};
};

}  // namespace atomix::actors
