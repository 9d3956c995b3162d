// SPDX-License-Identifier: Apache-2.0
/// \file The TLS handshakes of accepted connections, which take turns. A step of one costs about a
/// millisecond of the event loop, and a thousand clients may come at once. So each turn of the loop
/// gives them a millisecond, and heartbeats pass in between. Internal to the TCP transport.
#pragma once

#include <asio/io_context.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>

namespace atomix::net {

/// The priority of a handshake, highest first.
enum class handshake_rank : std::uint8_t {
  member,  ///< claims to be a member; that is verified later, and gives only this priority
  begun,   ///< the first step is done
  fresh,
};

class handshake_turns : public std::enable_shared_from_this<handshake_turns> {
 public:
  using task = std::function<void()>;

  /// `at_end_of_turn`: as in `tcp_options`.
  handshake_turns(asio::io_context& loop, std::function<void(task)> at_end_of_turn);

  /// Calls `step` from the event loop, after those of a better rank and the earlier ones of its
  /// own.
  void add(handshake_rank rank, task step);
  [[nodiscard]] std::size_t size() const;
  /// Returns true once, and then again only after the queue has drained.
  [[nodiscard]] bool claim_warning();

 private:
  void schedule();
  void run_for_a_moment();
  [[nodiscard]] task take_next();

  asio::io_context& loop_;
  const std::function<void(task)> at_end_of_turn_;
  std::array<std::deque<task>, 3> waiting_;  // by rank
  bool is_scheduled_ = false;
  bool has_warned_ = false;
};

}  // namespace atomix::net
