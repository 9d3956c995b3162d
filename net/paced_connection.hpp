// SPDX-License-Identifier: Apache-2.0
/// \file Keeps small frames from waiting behind large ones on a slow link.
///
/// Bytes in a socket's buffer cannot be overtaken, and it holds megabytes. So only a window of
/// bytes is in flight; the other side sends receipts. The rest waits here and leaves in parts,
/// between which urgent frames pass. The window grows until the link needs about a quarter of a
/// second for it. Only an empty link shows whether a delay is our own queue or a longer route, so
/// the sender sometimes lets the link drain.
#pragma once

#include "net/transport.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::net {

/// One end of a connection. Times are milliseconds on its owner's clock.
class paced_connection {
 public:
  /// Sizes follow `usual_bytes_max`, the size at which batches are cut into frames. A frame that
  /// arrives in parts may have `frame_bytes_limit`. `network` outlives this object.
  paced_connection(
      transport& network,
      connection_id connection,
      std::size_t usual_bytes_max,
      std::size_t frame_bytes_limit = frame_bytes_max);

  /// Call this once the other side is known to accept parts. Until then all frames are sent at
  /// once.
  void begin_pacing() { is_pacing_ = true; }
  /// Sends `frames`, followed by `tail`, after everything given to `send` before.
  void send(std::string frames, shared_bytes tail, std::uint64_t now);
  /// Sends `frames` ahead of those that are waiting.
  void send_ahead(std::string frames, std::uint64_t now);

  /// Takes a frame of the type `part` or `receipt`, and appends the frames that it completes.
  /// Errors: data_loss – a part is malformed or missing; the connection is of no more use.
  [[nodiscard]] absl::Status receive(const frame& in, std::uint64_t now, std::vector<frame>& out);
  [[nodiscard]] static bool is_for_it(const frame& in) {
    return in.type == frame_type::part || in.type == frame_type::receipt;
  }

  [[nodiscard]] std::size_t waiting_bytes() const { return waiting_bytes_; }
  /// The bytes of a frame that has only partly arrived.
  [[nodiscard]] std::size_t unfinished_bytes() const { return parser_.unfinished_bytes(); }
  /// Grows while parts travel, in either direction.
  [[nodiscard]] std::uint64_t progress() const { return sent_in_parts_ + received_in_parts_; }
  /// Whether frames that could also wait may be sent ahead.
  [[nodiscard]] bool has_room_ahead() const { return sent_ - confirmed_ < 2 * window_; }

 private:
  static constexpr std::uint64_t unknown_trip_ms = std::numeric_limits<std::uint64_t>::max();

  void send_waiting(std::uint64_t now);
  void send_part(shared_bytes data, std::uint64_t now);
  [[nodiscard]] absl::Status on_part(std::string_view payload, std::vector<frame>& out);
  [[nodiscard]] absl::Status on_receipt(std::string_view payload, std::uint64_t now);
  void adapt_window(std::uint64_t arrived_bytes, std::uint64_t sent_ms, std::uint64_t now);

  transport* network_;
  connection_id connection_;
  std::uint64_t window_min_;
  std::uint64_t window_;
  bool is_pacing_ = false;
  // Counts of bytes: confirmed_ <= asked_ <= sent_.
  std::uint64_t sent_ = 0;
  std::uint64_t asked_ = 0;  // the bytes for which a receipt was requested
  std::uint64_t confirmed_ = 0;
  std::uint64_t sent_in_parts_ = 0;
  std::uint64_t received_in_parts_ = 0;
  std::uint64_t last_sent_ms_ = 0;
  std::uint64_t shortest_trip_ms_ = unknown_trip_ms;
  // If set, nothing that waits is sent until so many bytes are confirmed.
  std::optional<std::uint64_t> draining_upto_;
  std::uint64_t next_measuring_ms_ = 0;
  std::uint64_t period_end_ms_ = 0;
  std::uint64_t confirmed_in_period_ = 0;
  std::deque<shared_bytes> waiting_;  // no element is empty
  std::size_t waiting_bytes_ = 0;
  frame_parser parser_;
};

}  // namespace atomix::net
