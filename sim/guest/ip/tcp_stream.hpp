// SPDX-License-Identifier: Apache-2.0
/// \file One end of a TCP connection: windows, retransmission, keep-alive, half-close, resets and
/// TIME_WAIT.
///
/// It has no congestion control and no delayed acknowledgements. Errors and events are those of
/// Linux.
#pragma once

#include "sim/guest/base/byte_queue.hpp"
#include "sim/guest/base/guest_clock.hpp"
#include "sim/guest/ip/packet.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace atomix::guest {

struct tcp_options {
  word send_bytes = 0;
  word receive_bytes = 0;
  moment idle_before_probe = never;
  moment between_probes = 0;
  int probes_max = 0;
  moment user_timeout = 0;  ///< 0: the system's
  bool reuses_address = false;
  bool reuses_port = false;
};

/// The sink may call `receive` of either end before it returns.
class tcp_stream {
 public:
  /// `header` has the addresses and the connection of all packets that this end sends. Its kind is
  /// `connect` or `accept`.
  tcp_stream(packet header, const tcp_options& options, packet_sink send);

  /// Sends the first packet.
  void begin() { repeat(); }
  void receive(const packet& arrived);
  void pass_time(moment elapsed);
  void set_options(const tcp_options& options) { options_ = options; }

  /// These two return nothing if the caller must wait, and throw `call_error`.
  [[nodiscard]] std::optional<std::string> read(word size, bool peeks);
  [[nodiscard]] std::optional<word> write(std::string_view bytes);
  void end_reading();
  void end_writing();
  /// The last descriptor is closed. What was written is still sent.
  void close();
  /// Ends the connection at once, and resets the other end.
  void abort();
  /// Ends the connection at once, and does not tell the other end.
  void drop(int error);
  [[nodiscard]] int take_error() { return std::exchange(error_, 0); }

  [[nodiscard]] const ip_port& local() const { return header_.from; }
  [[nodiscard]] const ip_port& remote() const { return header_.to; }
  [[nodiscard]] bool is_opening() const { return phase_ == phase::opening; }
  [[nodiscard]] bool has_opened() const { return has_opened_; }
  [[nodiscard]] bool is_over() const { return phase_ == phase::over; }
  /// Whether its owner has closed it.
  [[nodiscard]] bool is_closed() const { return is_closed_; }
  [[nodiscard]] bool holds_port() const { return !is_over() || time_wait_left_ > 0; }
  [[nodiscard]] const tcp_options& options() const { return options_; }
  [[nodiscard]] word unread() const { return incoming_.size(); }
  [[nodiscard]] word unacknowledged() const { return outgoing_.size(); }
  /// As `open_file` has them.
  [[nodiscard]] int events() const;
  [[nodiscard]] std::uint64_t edges() const { return edges_; }

 private:
  enum class phase : std::uint8_t { opening, open, over };

  [[nodiscard]] word end_of_output() const { return written_ + (is_writing_ended_ ? 1 : 0); }
  [[nodiscard]] word own_limit() const { return received_ - unread() + options_.receive_bytes; }
  [[nodiscard]] bool has_room() const { return 3 * unacknowledged() < 2 * options_.send_bytes; }
  [[nodiscard]] packet piece_at(word offset) const;
  void transmit(packet_kind kind, bool is_probe = false);
  void transmit(packet piece);
  void send_more();
  void repeat();
  void on_acknowledgement(const packet& arrived);
  void on_bytes(const packet& arrived);
  void keep_alive();

  packet header_;
  tcp_options options_;
  packet_sink send_;
  phase phase_ = phase::opening;
  bool has_opened_ = false;
  bool is_closed_ = false;
  int error_ = 0;
  std::uint64_t edges_ = 0;

  byte_queue outgoing_;  // up to `written_`
  word written_ = 0;
  word sent_ = 0;
  word acknowledged_ = 0;
  word limit_ = 0;
  word lost_before_ = 0;  // `sent_` at the last timeout
  bool is_writing_ended_ = false;
  bool has_ended_first_ = false;  // before the other end did, so it gets the TIME_WAIT
  moment time_wait_left_ = 0;

  byte_queue incoming_;
  std::multimap<word, packet> early_;  // by offset
  word received_ = 0;
  word announced_limit_ = 0;
  bool has_last_byte_ = false;
  bool is_reading_ended_ = false;

  moment silence_ = 0;  // since the last packet of the other end
  moment stalled_ = 0;  // since the last progress of what was sent
  moment unmoved_ = 0;  // as `stalled_`, but a closed window counts too
  moment repeat_at_;    // by `stalled_`
  int probes_ = 0;
};

}  // namespace atomix::guest
