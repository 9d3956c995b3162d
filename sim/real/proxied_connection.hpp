// SPDX-License-Identifier: Apache-2.0
/// \file One connection through a proxy, to a member or a user's program: two sockets, a lane each
/// way.
#pragma once

#include "sim/real/network_paths.hpp"

#include "net/frame.hpp"

#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>

#include <array>
#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim::real {

///   accepted --hello--> known --way open--> dialled --> joined --either end, drained--> over
class proxied_connection : public std::enable_shared_from_this<proxied_connection> {
 public:
  /// Without a `member`, the first frame names both ends: see routed_transport.hpp.
  proxied_connection(
      network_paths& paths, asio::ip::tcp::socket dialler, std::optional<host_id> member);

  void start();
  /// Call this when the paths have changed.
  void poke();
  [[nodiscard]] bool is_over() const { return over_; }
  /// Whether the connection joins these two hosts.
  [[nodiscard]] bool joins(host_id one, host_id other) const;
  void reset();
  /// Drops one end, as `fault_network::lose_end` says. Returns false if the connection does not
  /// have both ends.
  bool lose_end(host_id member, lost_end which, std::chrono::milliseconds silence);
  /// Resets the connection if it has lost one end.
  void reset_if_half();

 private:
  using clock = std::chrono::steady_clock;
  struct piece {
    std::string bytes;
    clock::time_point due;
  };
  /// What flows from one socket to the other.
  struct lane {
    lane(asio::io_context& loop, asio::ip::tcp::socket& in, asio::ip::tcp::socket& out)
        : from(in), to(out), timer(loop) {}
    asio::ip::tcp::socket& from;
    asio::ip::tcp::socket& to;
    asio::steady_timer timer;
    std::array<char, 65'536> buffer{};
    std::deque<piece> waiting;
    std::size_t waiting_bytes = 0;
    bool reading = false;
    bool writing = false;
    bool ended = false;      // nothing more comes in
    bool deaf = false;       // the end that it leads to is gone: bytes are thrown away
    bool forgotten = false;  // the end that it comes from is gone, and the other is not told
  };

  void read(lane& l);
  void arrived(lane& l, std::string_view bytes);
  void identify();
  void identify_by_process();
  void follow_route(const std::vector<net::frame>& frames);
  void dial();
  void on_dialled();
  void flush(lane& l);
  void written(lane& l);
  void failed(lane& l);
  void settle();
  void close();
  [[nodiscard]] bool is_open(const lane& l) const;
  [[nodiscard]] host_pair way(const lane& l) const;

  network_paths& paths_;
  asio::ip::tcp::socket near_;  // the side that dialled
  asio::ip::tcp::socket far_;   // the member
  lane to_member_;
  lane to_dialler_;
  const bool is_routed_;
  host_id member_;                  // the host that is dialled
  std::uint16_t port_ = 0;          // as in `host_port`
  std::optional<host_id> dialler_;  // once it has said who it is
  bool dialling_ = false;
  bool joined_ = false;
  bool over_ = false;
  // Times the silence of a lost end, or of a routed dial on a cut path.
  asio::steady_timer silence_;
};

}  // namespace atomix::sim::real
